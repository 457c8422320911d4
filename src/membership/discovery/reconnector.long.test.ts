import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

const CALM = { probeIntervalMs: 1_000_000, exchangeIntervalMs: 86_400_000 } as const;

test('a seed is contacted as long as no live member is at its address', () => {
  const world = new IsolatedNode({ ...CALM, seeds: ['10.0.1.1:7946', '10.0.1.2:7946'] });
  expect([world.address('s1'), world.address('s2')]).toEqual(['10.0.1.1:7946', '10.0.1.2:7946']);
  world.start();
  world.receive('s1', {
    type: 'admit',
    outcome: 'welcome',
    generation: 0,
    streams: 'yes',
    wallMs: 1_700_000_000_000,
  });
  world.receive('s1', {
    type: 'page',
    updates: [world.update('s1')],
    last: true,
    wantsReply: false,
  });
  world.responsive.add('s1');
  world.clearEffects();
  world.run(7 * 86_400_000 - 1000);
  world.clearEffects();
  world.run(600_000);
  const asked = world.sentOf('sync').filter(({ to }) => to === world.anyoneAt('s2'));
  expect(asked.length).toBeGreaterThan(40);
  expect(world.sentOf('sync').some(({ to }) => to === world.anyoneAt('s1'))).toBe(false);
});
