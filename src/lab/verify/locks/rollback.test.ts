import { expect, test } from 'vitest';
import { LockWorld, type SourceName } from './lock-world.ts';

test.each(['dns', 'table', 'one-machine'] as const)(
  'with %s, a rollback is reported, but not the deploy that turns the referee on',
  (source) => {
    const { world, types } = watchedWorld(source);
    const first = world.start();
    world.runUntil(35_000);
    world.startAs('referee');
    world.runFor(5000);
    world.terminate(first, 'vanishes');
    world.runFor(5000);
    world.start();
    world.runFor(5000);
    expect(types).toContain('lock-referee-taken');
    expect(types).not.toContain('lock-referee-bypassed');
    world.startAs('voters');
    world.runFor(35_000);
    expect(types).toContain('lock-referee-bypassed');
  },
);

test('a table shows a rollback through a cut of the network', () => {
  const { world, types } = watchedWorld('table');
  world.network.isolate([world.startAs('referee').machine]);
  world.runUntil(15_000);
  world.startAs('voters');
  world.runFor(3000);
  expect(types).toContain('lock-referee-bypassed');
});

test('a slow process with the referee is not taken for a rollback', () => {
  const { world, types } = watchedWorld('dns');
  world.startAs('referee');
  world.runUntil(35_000);
  world.slow(world.start(), 1500);
  world.runFor(60_000);
  expect(types).toContain('lock-referee-taken');
  expect(types).not.toContain('lock-referee-bypassed');
});

function watchedWorld(source: SourceName) {
  const world = new LockWorld({ seed: 1, source });
  const types = new Set<string>();
  world.hasMembers = true;
  for (const { host } of world.machines) host.on(({ type }) => void types.add(type));
  return { world, types };
}
