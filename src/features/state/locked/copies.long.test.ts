import { describe, expect, test } from 'vitest';
import { LockCrowd } from '../../../../test/state/lock-crowd.ts';
import { SILENT } from '../../../core/logger.ts';

const DISKS = { dataDir: 'data' };

describe('with a referee', () => {
  test.for([['p4'], ['p0', 'p1']])('no count is lost if %s is cut off', async (side) => {
    const crowd = await LockCrowd.start('referee', 5);
    await crowd.count(side[0]!);
    crowd.world.partition([side]);
    await crowd.count(side[0]!, 2);
    await crowd.world.run(20_000);
    await crowd.count('p2', 3);
    crowd.world.heal();
    await crowd.world.run(25_000);
    expect(await crowd.count('p2')).toEqual(['counted']);
    expect(crowd.lost('p2')).toBe(0);
  });

  test('a holder names the copies that are out of reach', async () => {
    const crowd = await LockCrowd.start('referee', 5);
    await crowd.count('p0');
    await crowd.count('p1');
    await crowd.world.run(2000);
    const { copies } = crowd;
    const [other] = crowd.names.filter((name) => !copies.includes(name));
    crowd.world.partition([copies]);
    await crowd.cutOffReferee(copies, 20_000);
    expect(await crowd.count(other!)).toEqual(['MAP_UNAVAILABLE']);
    expect(crowd.lastError).toMatch(/cannot reach.*HEARSAY_START_ALONE_AFTER/);
    expect(crowd.nodes[other!]!.troubles).toMatchObject([{ cause: 'map' }]);
  });

  test.for(['an older', 'an empty'])('%s disk waits for the one with the writes', async (disk) => {
    const crowd = await LockCrowd.start('referee', 2, DISKS);
    await crowd.count('p0');
    await crowd.world.stop('p1');
    await crowd.count('p0', 10);
    await crowd.world.stop('p0');
    const first = disk === 'an older' ? await crowd.restart('p1') : await crowd.add();
    expect(await crowd.count(first)).toEqual(['MAP_UNAVAILABLE']);
    expect(crowd.lastError).toContain('the data directory data of p0');
    await crowd.restart('p0');
    expect(await crowd.count(first)).toEqual(['counted']);
    expect(crowd.lost(first)).toBe(0);
  });

  test('a wiped disk with the name of a copy does not stand for it', async () => {
    const crowd = await LockCrowd.start('referee', 2, DISKS);
    await crowd.count('p0', 3);
    for (const name of crowd.names) crowd.world.crash(name);
    await crowd.restart('p0', { saved: 'wiped' });
    await crowd.world.run(15_000);
    expect(await crowd.count('p0')).toEqual(['MAP_UNAVAILABLE']);
    await crowd.restart('p1');
    expect(await crowd.count('p0')).toEqual(['counted']);
    expect(crowd.lost('p0')).toBe(0);
  });

  test('`startAloneAfterMs` gives up on a lost disk', async () => {
    const crowd = await LockCrowd.start('referee', 1, DISKS);
    await crowd.count('p0');
    await crowd.world.stop('p0');
    const warnings: string[] = [];
    const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
    const name = await crowd.add({ startAloneAfterMs: 1000, logger });
    expect(await crowd.count(name)).toEqual(['counted']);
    expect(warnings.join()).toMatch(/without the data directory data of p0.*remove HEARSAY/);
  });

  test('the disk of any copy has a durable write after a power failure', async () => {
    const crowd = await LockCrowd.start('referee', 3, DISKS);
    for (const name of ['p1', 'p2', 'p0', 'p2', 'p0']) await crowd.count(name);
    await crowd.world.run(2000);
    await crowd.count('p0');
    for (const name of crowd.names) crowd.world.powerOff(name);
    await crowd.restart('p1');
    await crowd.world.run(15_000);
    expect(await crowd.count('p1')).toEqual(['counted']);
    expect(crowd.lost('p1')).toBe(0);
  });

  test.for(['stop', 'crash'] as const)('idle copies follow a deploy by %s', async (end) => {
    const crowd = await LockCrowd.start('referee', 4, DISKS);
    await crowd.count('p0');
    await crowd.world.run(20_000);
    for (const name of crowd.names.slice()) {
      await crowd.add();
      await crowd.world[end](name);
      await crowd.world.run(6000);
    }
    expect(crowd.copies.filter((name) => name < 'p4')).toEqual([]);
    expect(await crowd.count('p7')).toEqual(['counted']);
    expect(crowd.lost('p7')).toBe(0);
  });

  test('idle copies follow a scale-down, and then leave the referee alone', async () => {
    const crowd = await LockCrowd.start('referee', 6, DISKS);
    await crowd.count('p5');
    await crowd.count('p4');
    await crowd.world.run(20_000);
    const { copies } = crowd;
    await crowd.world.until(Promise.all(copies.map((name) => crowd.nodes[name]!.leave())));
    await crowd.world.run(10_000);
    expect(crowd.copies.filter((name) => !copies.includes(name))).toHaveLength(2);
    const { requests } = crowd;
    await crowd.world.run(60_000);
    expect(crowd.requests).toBe(requests);
  });

  test('members that take no locks are no copies, and their pauses fail nothing', async () => {
    const crowd = await LockCrowd.start('referee', 6);
    await crowd.world.run(15_000);
    for (const name of ['p3', 'p4', 'p5']) await crowd.count(name);
    await crowd.world.run(2000);
    expect(crowd.copies.toSorted()).toEqual(['p3', 'p4', 'p5']);
    for (const name of ['p0', 'p1', 'p2']) crowd.world.pause(name);
    await crowd.world.stop('p3');
    expect(await crowd.count('p4', 3)).toEqual(['counted', 'counted', 'counted']);
  });

  test('a holder without a link to the leader catches up from a copy', async () => {
    const crowd = await LockCrowd.start('referee', 5);
    for (const name of ['p0', 'p1', 'p2']) await crowd.count(name);
    crowd.world.pairCut([[crowd.leader, 'p4']]);
    expect(await crowd.count('p4')).toEqual(['counted']);
    expect(crowd.lost('p4')).toBe(0);
  });

  test('locks that never write need no copies', async () => {
    const crowd = await LockCrowd.start('referee', 3);
    await crowd.world.until(crowd.nodes['p0']!.map.set('plain', 1));
    await crowd.world.until(crowd.nodes['p1']!.lock('a', () => {}));
    expect(crowd.copies).toEqual([]);
  });

  test('a leader without a backup gives way to the others', async () => {
    const crowd = await LockCrowd.start('referee', 5);
    await crowd.count('p0');
    const { leader } = crowd;
    crowd.world.partition([[leader]]);
    await crowd.count(leader);
    const other = crowd.names.find((name) => name !== leader)!;
    expect(await crowd.count(other)).toEqual(['counted']);
    expect(crowd.lost(other)).toBe(0);
  });

  test("a copy's refusal reaches the writer", async () => {
    const crowd = await LockCrowd.start('referee', 1);
    await crowd.add({ tuning: { mapEntriesMax: 1 } });
    await crowd.count('p0');
    const { p0 } = crowd.nodes;
    const write = p0!.lock('other', () => p0!.map.set('other', 1));
    await expect(crowd.world.until(write)).rejects.toThrow(/no room.*may still spread/);
  });

  test.for([
    ['holder', 60_000],
    ['holder', 280_000],
    ['leader', 60_000],
    ['others', -60_000],
  ] as const)('a rejected write loses if the %s is %i ms off', async ([who, byMs]) => {
    const crowd = await LockCrowd.start('referee', 3);
    await crowd.count('p0');
    const cut = crowd.names.find((name) => (name === crowd.leader) === (who === 'leader'))!;
    const rest = crowd.names.filter((name) => name !== cut);
    for (const name of who === 'others' ? rest : [cut]) crowd.world.wallJump(name, byMs);
    await crowd.world.run(15_000);
    await crowd.count(who === 'leader' ? cut : rest[0]!);
    const node = crowd.nodes[cut]!;
    await crowd.world.until(node.map.set('count', node.map.get<number>('count')!));
    const write = async () => {
      crowd.world.partition([[cut]]);
      await Promise.all([1, 2, 3].map(() => node.map.set('count', -1)));
    };
    await crowd.world.until(node.lock('count', write).catch(() => {}));
    await crowd.world.run(8000);
    expect(await crowd.count(rest[0]!)).toEqual(['counted']);
    crowd.world.heal();
    await crowd.world.run(60_000);
    expect(crowd.lost(cut)).toBe(0);
  });
});

test.for(['referee', 'voters'] as const)('%s: a full map has copies', async (setup) => {
  const crowd = await LockCrowd.start(setup, 4, { tuning: { mapEntriesMax: 40 } });
  const { names, nodes, world } = crowd;
  const keys = ['count', ...Array.from({ length: 38 }, (_, i) => `key${i}`)];
  await world.until(Promise.all(keys.map((key) => nodes['p0']!.map.set(key, 0))));
  await world.run(2000);
  for (const name of names) void nodes[name]!.map.set(name, 0, { replicas: 0 });
  await world.run(5000);
  expect(names.map((name) => nodes[name]!.map.has('p0'))).toEqual([true, false, false, false]);
  expect(await crowd.count('p1')).toEqual(['counted']);
  const { leader } = crowd;
  await world.stop(leader);
  const other = names.findLast((name) => name !== leader)!;
  expect(await crowd.count(other)).toEqual(['counted']);
  expect(crowd.lost(other)).toBe(0);
});

describe('with fixed addresses', () => {
  test.for(['drop', 'reject'] as const)('a cut (%s) confirms no write', async (mode) => {
    const { nodes, world } = await LockCrowd.start('voters', 3);
    world.partition([['p2']], { mode });
    await world.run(20_000);
    const write = nodes['p2']!.map.set('key', 1).catch(({ message }) => message);
    await world.run(1000);
    expect(nodes['p2']!.troubles).toMatchObject([{ cause: 'map' }]);
    expect(await world.until(write)).toMatch(/may be cut off from 10.0.0.1:7946, 10.0.0.2:7946/);
  });

  test('unlisted members count after a cut, until a restart excuses them', async () => {
    const crowd = await LockCrowd.start('voters', 4, { seeds: ['10.0.0.1'] });
    const write = () => crowd.nodes['p0']!.map.set('key', 1).catch(({ code }) => code);
    for (const name of ['p1', 'p2', 'p3']) crowd.world.powerOff(name);
    expect(await crowd.world.until(write())).toBe('WRITE_TIMEOUT');
    crowd.world.crash('p0');
    await crowd.restart('p0');
    expect(await crowd.world.until(write())).toBeUndefined();
  });

  test('the survivor of a pair confirms its writes', async () => {
    const { nodes, world } = await LockCrowd.start('voters', 2);
    world.powerOff('p1');
    await expect(world.until(nodes['p0']!.map.set('key', 1))).resolves.toBeUndefined();
  });

  test('a restart behind a rejecting firewall has no map, and a read ends readiness', async () => {
    const { nodes, world } = await LockCrowd.start('voters', 3, { name: undefined });
    await world.until(nodes['p0']!.map.set('limit', 1));
    world.partition([['p2']], { mode: 'reject' });
    world.restart('p2');
    await world.run(70_000);
    const node = nodes['p2']!;
    expect([node.isReady, node.troubles]).toEqual([true, []]);
    expect(() => node.map.get('limit')).toThrow(/no answer from 10.0.0.1/);
    expect([node.isReady, node.troubles]).toMatchObject([false, [{ cause: 'map' }]]);
    world.heal();
    await world.until(node.synced);
    expect([node.isReady, node.troubles, node.map.get('limit')]).toEqual([true, [], 1]);
  });

  test.for(['leader', 'other'])('with one of three stopped, the %s can restart', async (who) => {
    const crowd = await LockCrowd.start('voters', 3);
    await crowd.count('p0');
    await crowd.world.stop('p2');
    await crowd.world.run(15_000);
    const [victim, survivor] = ['p0', 'p1'].sort((a) =>
      (a === crowd.leader) === (who === 'leader') ? -1 : 1,
    );
    crowd.world.crash(victim!);
    await crowd.restart(victim!);
    expect(await crowd.count(survivor!)).toEqual(['counted']);
    expect(crowd.lost(survivor!)).toBe(0);
  });

  test('blocked locks blame only the server that is down', async () => {
    const seeds = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
    const { nodes, world } = await LockCrowd.start('voters', 2, { seeds });
    world.restart('p1');
    nodes['p0']!.lock('a', () => {}).catch(() => {});
    await world.run(5000);
    const why = expect.stringMatching(/granted: 10.0.0.3:7946 is listed but/);
    expect(nodes['p0']!.troubles).toEqual([{ cause: 'locks', why }]);
  });
});
