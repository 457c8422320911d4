/** A map that may exist elsewhere is never read as empty. */
import { expect, test } from 'vitest';
import { fixedList } from './fixed-list.ts';

test('a first start opens the map after listening for two seconds', async () => {
  const { states, world } = fixedList(3);
  await world.run(1900);
  expect(states()).toEqual({ joining: 3 });
  await world.run(300);
  expect(states()).toEqual({ 10: 3 });
  expect(world.log.filter(({ level }) => level === 'warn')).toEqual([]);
});

test('a process that is cut off joins, and its reads name the address', async () => {
  const { clusters, fill, restart, states, world } = fixedList(2);
  await fill();
  world.partition([['p1']]);
  restart('p1');
  await world.run(20_000);
  const { isReady, map } = clusters.get('p1')!;
  for (const read of [() => map.get('limit'), () => map.size, () => [...map.keys()]])
    expect(read).toThrow(/no answer from 10\.0\.0\.1:7946.*HEARSAY_START_ALONE_AFTER/);
  const changes = map.watch('limit', { present: true });
  expect([isReady, states()]).toEqual([true, { 5000: 1, MAP_UNAVAILABLE: 1 }]);
  world.heal();
  expect((await world.until(changes.next())).value).toMatchObject({ value: 5000 });
  await world.run(1000);
  expect(states()).toEqual({ 5000: 2 });
});

test.for(['crash', 'powerOff', 'stop'] as const)(
  'seeds that return together after a %s get the map from unlisted members',
  async (fault) => {
    const { fill, restart, states, world } = fixedList(10, 2);
    await fill();
    for (const name of ['p0', 'p1']) await world[fault](name);
    await world.run(20_000);
    restart('p0', 'p1');
    await world.run(3000);
    expect(states()).toEqual({ 5000: 10 });
  },
);

test.for([2, 5, 30])('%i members find a seed that reboots fast', async (count) => {
  for (let seed = 1; seed <= 4; seed++) {
    const { fill, restart, states, world } = fixedList(count, 1, seed, 'wan');
    await fill();
    world.powerOff('p0');
    await world.run(1000);
    restart('p0');
    await world.run(10_000);
    expect(states()).toEqual({ 5000: count });
  }
});

test('a process that is no seed waits for one, although all refuse', async () => {
  const { fill, restart, states, world } = fixedList(3, 1);
  await fill();
  await world.stop('p1');
  world.crash('p0');
  restart('p1');
  await world.run(30_000);
  expect(states()).toEqual({ 5000: 1, MAP_UNAVAILABLE: 1 });
  restart('p0');
  await world.run(10_000);
  expect(states()).toEqual({ 5000: 3 });
});

/** Two of three seeds have restarted, and the third has no power. */
async function afterPowerCut() {
  const site = fixedList(3);
  await site.fill();
  site.world.powerOff('p2');
  site.restart('p0', 'p1');
  await site.world.run(15_000);
  expect(site.states()).toEqual({ MAP_UNAVAILABLE: 2 });
  return site;
}

test('members share their state while the map is unavailable', async () => {
  const { clusters, world } = await afterPowerCut();
  clusters.get('p0')!.state.set('role', 'web');
  await world.run(1000);
  expect(clusters.get('p1')!.stateOf('p0').get('role')).toBe('web');
});

test('one process with `startAloneAfterMs` opens the map for all', async () => {
  const { options, restart, states, world } = await afterPowerCut();
  options.startAloneAfterMs = 1000;
  restart('p1');
  await world.run(4000);
  expect(states()).toEqual({ 10: 2 });
});

test('`startAloneAfterMs` opens the map of a member that waits for a paused seed', async () => {
  const { clusters, options, restart, states, world } = fixedList(3);
  await world.run(5000);
  world.pause('p2');
  for (const name of ['p0', 'p1']) world.crash(name);
  restart('p0', 'p1');
  await world.run(30_000);
  expect(() => clusters.get('p0')!.map.size).toThrow('no answer from 10.0.0.3:7946');
  options.startAloneAfterMs = 1000;
  restart('p1');
  await world.run(15_000);
  expect(states()).toEqual({ 10: 3 });
});

test('a pause of a restarted seed does not count as listening', async () => {
  const { fill, restart, states, world } = fixedList(2, 1);
  await fill();
  world.crash('p0');
  await world.run(20_000);
  restart('p0');
  await world.run(5);
  world.pause('p0');
  await world.run(2500);
  world.resume('p0');
  await world.run(10_000);
  expect(states()).toEqual({ 5000: 2 });
});

test('a restarted seed gets the map back if a function lists it', async () => {
  const { fill, options, restart, states, world } = fixedList(2, 1);
  options.seeds = () => ['10.0.0.1'];
  await fill();
  world.crash('p0');
  await world.run(20_000);
  restart('p0');
  await world.run(10_000);
  expect(states()).toEqual({ 5000: 2 });
});

test('a deploy without the lost seed opens the map', async () => {
  const { options, restart, states, world } = await afterPowerCut();
  options.seeds = ['10.0.0.1', '10.0.0.2'];
  for (const name of ['p0', 'p1']) {
    await world.stop(name);
    restart(name);
    await world.run(5000);
  }
  expect(states()).toEqual({ 10: 2 });
});

test('a process with fewer seeds waits with the member that it copied from', async () => {
  const { clusters, options, restart, states, world } = await afterPowerCut();
  options.seeds = ['10.0.0.1', '10.0.0.2'];
  restart('p1');
  await world.run(20_000);
  expect(states()).toEqual({ MAP_UNAVAILABLE: 2 });
  expect(() => clusters.get('p1')!.map.size).toThrow('no answer from a seed of p0');
});

test('a saved map opens without the other seeds, but only if it was open before', async () => {
  const { clusters, options, restart, states, world } = await afterPowerCut();
  options.dataDir = '/data';
  restart('p0', 'p1');
  await world.run(5000);
  await world.until(clusters.get('p0')!.map.set('other', 1, { durable: true }));
  restart('p0', 'p1');
  await world.run(5000);
  expect(states()).toEqual({ MAP_UNAVAILABLE: 2 });
  restart('p2');
  await world.run(10_000);
  await world.until(clusters.get('p0')!.map.set('limit', 7, { durable: true }));
  world.powerOff('p1');
  world.powerOff('p2');
  restart('p0');
  await world.run(3000);
  expect(states()).toEqual({ 7: 1 });
});
