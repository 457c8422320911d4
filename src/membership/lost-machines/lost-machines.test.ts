import { describe, expect, test } from 'vitest';
import {
  causeRefutation,
  deathsIn,
  ringOutageMs,
  settledCluster,
  survives,
} from '../../../test/membership/lost-machine.ts';
import { LargeCluster } from '../../../test/membership/large-cluster.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { hearsayAdapter } from '../../lab/designs/hearsay.ts';
import { hearsayConfig } from '../contract/config.ts';
import { LOST_VERDICT_SEQ, SILENCE_REPORT_SEQ } from '../wire/sequence-numbers.ts';
import { observersOf } from './observers.ts';

const ON = { lostAfterMs: 2000 };
const SEEDS = [1, 2, 3, 4, 5, 6];
const node = 'n0';

function observersIn({ simulation }: LargeCluster): string[] {
  const view = simulation.host(node).protocol['view'];
  return observersOf(view, view.selfSlot).map((slot) => view.roster.info(slot)!.name);
}

/** Collects the names of the members that get an early verdict. */
function verdictsIn({ simulation }: LargeCluster): string[] {
  const names: string[] = [];
  simulation.on(({ name }, event) => {
    if (event.type === 'member-failed' && event.lost === true) names.push(name);
  });
  return names;
}

function untilMark({ simulation }: LargeCluster, mark: string): void {
  expect(simulation.runUntil(() => simulation.marks.has(mark), 20_000)).toBe(true);
}

describe('a lost machine', () => {
  test('is dead for all after lostAfterMs, and no sooner', () => {
    for (const size of [3, 4, 100]) {
      const cluster = settledCluster(size, ON, 1);
      const verdicts = verdictsIn(cluster);
      cluster.simulation.apply({ type: 'power-off', node });
      untilMark(cluster, 'machine-check');
      cluster.simulation.run(1950);
      expect(verdicts).toEqual([]);
      cluster.simulation.run(350);
      expect(verdicts).toHaveLength(size - 1);
    }
  });

  test('needs no verification after a recent refutation', () => {
    const cluster = settledCluster(30, ON, 1);
    causeRefutation(cluster, 'n1');
    const verdicts = verdictsIn(cluster);
    cluster.fail([node], 'power-off');
    expect(verdicts).toHaveLength(29);
  });

  test('is found by its callers, without waiting for a probe', async () => {
    for (const seed of SEEDS) expect(await ringOutageMs(12, ON, seed)).toBeLessThan(3100);
  });

  test('gets no early verdict from the only other member', () => {
    const cluster = settledCluster(2, ON, 1);
    const verdicts = verdictsIn(cluster);
    expect(cluster.fail([node], 'power-off')).toBeLessThan(Infinity);
    expect(verdicts).toEqual([]);
  });

  test('still needs as many accusers as the option asks for', () => {
    const cluster = settledCluster(30, { ...ON, accusers: 16 }, 1);
    const verdicts = verdictsIn(cluster);
    cluster.simulation.apply({ type: 'power-off', node });
    cluster.simulation.run(8000);
    expect(verdicts).toEqual([]);
  });

  test('gets no early verdict if one observer lacks the option or waits longer', () => {
    for (const lostAfterMs of [0, 60_000]) {
      const [other] = observersIn(settledCluster(8, ON, 1));
      const cluster = new LargeCluster(0);
      for (let i = 0; i < 8; i++) {
        const hearsay = { streams: 'yes', ...(`n${i}` === other ? { lostAfterMs } : ON) } as const;
        cluster.simulation.add(`n${i}`, hearsayAdapter.config(`n${i}`, [], { hearsay }));
      }
      hearsayAdapter.introduce(cluster.simulation.hosts);
      const verdicts = verdictsIn(cluster);
      expect(cluster.fail([node], 'power-off')).toBeLessThan(Infinity);
      expect(verdicts).toEqual([]);
    }
  });

  test('is checked again from the start after an observer was paused', () => {
    const cluster = settledCluster(30, ON, 1);
    const [observer] = observersIn(cluster);
    const verdicts = verdictsIn(cluster);
    cluster.simulation.apply({ type: 'power-off', node });
    untilMark(cluster, 'machine-check');
    cluster.simulation.run(300);
    cluster.simulation.apply({ type: 'pause', node: observer! });
    cluster.simulation.run(1000);
    cluster.simulation.apply({ type: 'resume', node: observer! });
    cluster.simulation.run(1900);
    expect(verdicts).toEqual([]);
  });
});

describe('a running machine', () => {
  test.each([4, 30])('survives a pause of 5 s and a blip of 1.5 s among %i members', (size) => {
    for (const seed of SEEDS) {
      expect(survives(settledCluster(size, ON, seed), 'pause', 4900)).toBe(true);
      expect(survives(settledCluster(size, ON, seed), 'blip', 1500)).toBe(true);
    }
  });

  test('is spared for the rest of a pause, even if its accept queue fills up', () => {
    const cluster = settledCluster(30, ON, 1);
    const verdicts = verdictsIn(cluster);
    cluster.simulation.apply({ type: 'pause', node });
    untilMark(cluster, 'machine-answered');
    cluster.simulation.run(100);
    cluster.simulation.apply({ type: 'tcp-port', node, is: 'drops' });
    expect(cluster.timeOf('member-failed', 29)).toBeLessThan(Infinity);
    expect([verdicts, cluster.simulation.marks.get('machine-check')]).toEqual([[], 3]);
  });

  test('can be found lost after it has recovered from a pause', () => {
    const cluster = settledCluster(30, ON, 1);
    cluster.simulation.apply({ type: 'pause', node });
    untilMark(cluster, 'machine-answered');
    cluster.simulation.apply({ type: 'resume', node });
    cluster.simulation.run(3000);
    const verdicts = verdictsIn(cluster);
    cluster.fail([node], 'power-off');
    expect(verdicts).toHaveLength(29);
  });

  test('survives a pause if only one observer reaches it', () => {
    const cluster = settledCluster(30, ON, 1);
    const pairs = observersIn(cluster)
      .slice(1)
      .map((name) => [name, node] as const);
    const deaths = deathsIn(cluster);
    cluster.simulation.apply({ type: 'pair-cut', pairs });
    cluster.simulation.apply({ type: 'pause', node });
    cluster.simulation.run(6000);
    expect([...deaths]).toEqual([]);
  });

  test('survives a pause if its TCP port has always been blocked', () => {
    const cluster = new LargeCluster(30, { config: ON });
    cluster.simulation.apply({ type: 'tcp-port', node, is: 'drops' });
    const view = cluster.simulation.host(node).protocol['view'];
    cluster.simulation.host(node).call((_protocol, env) => {
      view.self.changeInfo({ streams: 'no' });
      view.announceChange(env);
    });
    cluster.simulation.run(10_000);
    const deaths = deathsIn(cluster);
    cluster.simulation.apply({ type: 'pause', node });
    cluster.simulation.run(6000);
    expect([...deaths]).toEqual([]);
  });

  test('is not suspected, and rarely dialled, if no observer reaches it but others do', () => {
    const cluster = settledCluster(30, ON, 1);
    const pairs = observersIn(cluster).map((name) => [name, node] as const);
    cluster.simulation.apply({ type: 'pair-cut', pairs });
    expect(cluster.timeOf('member-suspected', 1)).toBe(Infinity);
    expect(cluster.simulation.counters.dials).toBeLessThan(500);
  });

  test('sends nothing more in an idle cluster', () => {
    const [off, on] = [{}, ON].map((tuning) => {
      const { simulation } = settledCluster(30, tuning, 1);
      simulation.run(60_000);
      return [simulation.counters.bytes, simulation.counters.dials];
    });
    expect(on).toEqual(off);
  });
});

describe('one node', () => {
  const NAMES = ['a', 'b', 'c', 'd', 'x'];
  const YES = { streams: 'yes' } as const;

  function started(config = ON, names = NAMES) {
    const world = new IsolatedNode({ ...config, ...YES }).startAmong(...names);
    world.gossip(
      'a',
      ...names.map((name) => world.update(name, 'alive', { ...YES, incarnation: 1 })),
    );
    return world;
  }

  function suspect(world: IsolatedNode, name: string, incarnation = 1) {
    world.gossip('b', world.suspicion(name, ['b'], { ...YES, incarnation }));
  }

  function sendVerdict(world: IsolatedNode) {
    const suspicion = world.suspicion('x', ['a'], { ...YES, incarnation: 1 });
    const updates = [{ ...suspicion, status: 'dead' as const }];
    world.receive('a', { type: 'ack', seq: LOST_VERDICT_SEQ, updates });
    return world.status('x');
  }

  test('accepts a verdict about a suspect, and forwards it once', () => {
    const world = started();
    suspect(world, 'x');
    expect([sendVerdict(world), sendVerdict(world)]).toEqual(['dead', 'dead']);
    const copies = world.sentOf('ack').filter(({ message }) => message.seq === LOST_VERDICT_SEQ);
    expect(copies).toHaveLength(4);
  });

  test('does not accept a verdict about a member that nobody has suspected', () => {
    const world = started();
    expect([sendVerdict(world), sendVerdict(world)]).toEqual(['suspect', 'suspect']);
  });

  test('does not accept a verdict about an earlier incarnation', () => {
    const world = started();
    suspect(world, 'x', 2);
    expect(sendVerdict(world)).toBe('suspect');
  });

  test('does not accept a verdict from a suspect', () => {
    const world = started();
    for (const name of ['x', 'a']) suspect(world, name);
    expect(sendVerdict(world)).toBe('suspect');
  });

  test('verifies a verdict like any early report if the option is off', () => {
    const world = started({ lostAfterMs: 0 });
    suspect(world, 'x');
    expect(sendVerdict(world)).toBe('suspect');
  });

  test('rests between checks, however many reports arrive', () => {
    const world = started(ON, ['a', 'b', 'x']);
    const updates = [world.update('x', 'alive', { ...YES, incarnation: 1 })];
    for (let i = 0; i < 300; i++) {
      world.receive('a', { type: 'ack', seq: SILENCE_REPORT_SEQ, updates });
      world.run(10);
    }
    expect(world.sentOf('ping', 'x').length).toBeGreaterThan(3);
    expect(world.sentOf('ping', 'x').length).toBeLessThan(10);
  });

  test('reports a member after two unanswered pings, but not after one', () => {
    const areReported = [50, 250].map((silentMs) => {
      const world = started();
      world.responsive.delete('x');
      world.untilPinged('x');
      world.run(silentMs);
      world.responsive.add('x');
      world.run(300);
      return world.sentOf('ack').some(({ message }) => message.seq === SILENCE_REPORT_SEQ);
    });
    expect(areReported).toEqual([false, true]);
  });
});

test.each([
  [{ lostAfterMs: 2 }, 'lostAfterMs: 2 ms is less than probeTimeoutMs (500)'],
  [{ ...ON, streamProbe: false }, 'lostAfterMs: needs streamProbe'],
])('%j is refused', (given, message) => {
  expect(() => hearsayConfig({ name: 'a', ...given })).toThrow(message);
});
