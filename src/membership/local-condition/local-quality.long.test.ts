import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { LargeCluster } from '../../../test/membership/large-cluster.ts';

/** Records the events of `n0` at `n1`, without suspicions. */
function watched(nodes: number, options = {}) {
  const cluster = new LargeCluster(nodes, options);
  const { simulation } = cluster;
  const events: string[] = [];
  simulation.on(({ name }, event) => {
    if (name !== 'n1' || !('member' in event) || event.member.name !== 'n0') return;
    if (!/suspected|refuted/.test(event.type)) events.push(event.type);
  });
  return { cluster, simulation, events };
}

test.each([3, 5, 30])('a lossy member of %i stays unsound until the loss ends', (nodes) => {
  const { cluster, simulation, events } = watched(nodes);
  cluster.halfBreak(['n0'], 'lossy', 400_000);
  simulation.runUntil(400_000);
  for (const name of cluster.names.slice(1)) {
    expect(cluster.soundAt(name).sort()).toEqual(cluster.names.slice(1).sort());
  }
  simulation.run(100_000);
  expect(events.filter((type) => type.endsWith('sound'))).toEqual([
    'member-unsound',
    'member-sound',
  ]);
});

test('a member without input for half of the time fails once, and returns unsound', () => {
  const { cluster, simulation, events } = watched(30);
  cluster.halfBreak(['n0'], 'deaf', 300_000);
  simulation.runUntil(300_000);
  expect(events).toEqual(['member-failed', 'member-rejoined', 'member-unsound']);
});

test.each([5, 30])('a member of %i that stands still every 40 s fails only twice', (nodes) => {
  const { simulation, events } = watched(nodes);
  for (let atMs = 1000; atMs < 400_000; atMs += 40_000) {
    simulation.schedule(atMs, { type: 'pause', node: 'n0' });
    simulation.schedule(atMs + 20_000, { type: 'resume', node: 'n0' });
  }
  simulation.runUntil(400_000);
  const twice = ['member-failed', 'member-rejoined', 'member-failed', 'member-rejoined'];
  expect(events).toEqual([...twice, 'member-unsound']);
});

test('a member with short pauses is unsound if all three others have suspected it', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const { simulation, events } = watched(4, { seed });
    const accusers = new Set();
    simulation.on(({ name }, event) => {
      if (event.type === 'member-suspected' && event.path !== undefined) accusers.add(name);
    });
    for (let atMs = 1000; atMs < 30_000; atMs += 6500) {
      simulation.schedule(atMs, { type: 'pause', node: 'n0' });
      simulation.schedule(atMs + 3500, { type: 'resume', node: 'n0' });
    }
    simulation.runUntil(40_000);
    expect(events, `seed ${seed}`).toEqual(accusers.size === 3 ? ['member-unsound'] : []);
  }
});

test.each(['lossy', 'deaf'] as const)('a %s member causes few suspicions', (fault) => {
  const { cluster, simulation } = watched(30);
  cluster.halfBreak(['n0'], fault, 300_000);
  simulation.runUntil(60_000);
  const suspected: string[] = [];
  simulation.on(({ name }, event) => {
    if (name === 'n1' && event.type === 'member-suspected' && !event.again)
      suspected.push(event.member.name);
  });
  simulation.run(200_000);
  expect(new Set(suspected)).toEqual(new Set(['n0']));
  expect(suspected.length).toBeLessThanOrEqual(11);
});

test('an unsound member notices that all others have lost power', () => {
  const { cluster, simulation } = watched(5);
  cluster.halfBreak(['n0'], 'lossy', 100_000);
  simulation.runUntil(100_000);
  const { protocol } = simulation.host('n0');
  expect(protocol.self.quality).toBe('unsound');
  for (const node of cluster.names.slice(1)) simulation.apply({ type: 'power-off', node });
  expect(simulation.runUntil(() => protocol.live === 1, 180_000)).toBe(true);
});

test('the stable time doubles with each relapse', () => {
  const { cluster, simulation } = watched(20);
  const minutes = [1, 2, 3].map(() => {
    cluster.halfBreak(['n0'], 'deaf', simulation.elapsedMs + 20_000);
    cluster.timeOf('member-unsound', 20);
    const fromMs = simulation.elapsedMs;
    simulation.runUntil(() => cluster.soundAt('n1').includes('n0'), 600_000);
    return Math.round((simulation.elapsedMs - fromMs) / 60_000);
  });
  expect(minutes).toEqual([1, 2, 4]);
});

test('an unsound member that crashes is found at once, and restarts sound', () => {
  const { cluster, simulation, events } = watched(20);
  cluster.halfBreak(['n0'], 'lossy', 30_000);
  simulation.runUntil(35_000);
  expect(cluster.fail(['n0'])).toBeLessThan(6000);
  simulation.apply({ type: 'restart', node: 'n0' });
  simulation.run(30_000);
  expect(events.slice(-2)).toEqual(['member-rejoined', 'member-sound']);
});

test.each([0, 508, 2000])('the mark leaves a tag of %i bytes as it is', (bytes) => {
  const tags = { a: 'x'.repeat(bytes) };
  const { cluster, simulation } = watched(12);
  simulation.host('n0').call((node, env) => node.setTags(env, tags));
  simulation.run(30_000);
  cluster.halfBreak(['n0'], 'lossy', 90_000);
  simulation.runUntil(90_000);
  const member = simulation.host('n1').protocol.member('n0');
  expect([member?.quality, member?.tags]).toEqual(['unsound', tags]);
});

test('one long pause, or a partition into halves, marks no member', () => {
  const { cluster, simulation } = watched(30);
  simulation.schedule(5000, { type: 'pause', node: 'n0' });
  simulation.schedule(25_000, { type: 'resume', node: 'n0' });
  simulation.schedule(40_000, { type: 'partition', groups: [cluster.names.slice(15)] });
  simulation.schedule(80_000, { type: 'heal' });
  expect(cluster.timeOf('member-unsound', 1)).toBe(Infinity);
});

test('most members stay sound if the whole network is bad', () => {
  const { cluster, simulation } = watched(30, { loss: 0.5 });
  simulation.run(200_000);
  expect(cluster.soundAt('n1').length).toBeGreaterThanOrEqual(18);
});

test('the option turns it off', () => {
  const { cluster } = watched(12, { config: { quality: false } });
  cluster.halfBreak(['n0'], 'lossy', 120_000);
  expect(cluster.timeOf('member-unsound', 1)).toBe(Infinity);
});

test('a program cannot set the mark', () => {
  expect(() => watched(2, { config: { tags: { '~unsound': '' } } })).toThrow(
    withCode('BAD_OPTION', '~unsound'),
  );
});
