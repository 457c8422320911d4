import { afterEach, expect, test, vi } from 'vitest';
import { isLive } from '../../../core/index.ts';
import { aliveUpdate, makeMemberInfo } from '../../../membership/members/member-info.ts';
import { tagsBytes } from '../../../membership/wire/tags.ts';
import { Simulation } from '../../../sim/simulation.ts';
import type { HearsaySimulation } from '../../designs/hearsay/hearsay-simulation.ts';
import { DesignCluster } from './burst-cluster.ts';
import { hearsayBursts } from './burst-designs.ts';
import { BURST_DEFAULTS, CHANGE_NAMES } from './burst-setting.ts';
import { ObservedCrash } from './observed-crash.ts';
import { observedBurst } from '../../../../test/lab/observed-burst.ts';

afterEach(() => void vi.restoreAllMocks());

/** Compares every entry of every list with the member's own, except those of `ignored`. */
function listsAreRight({ hosts }: HearsaySimulation, ignored: readonly string[]): boolean {
  const members = hosts.filter(({ isUp }) => isUp);
  const lists = members.map(({ protocol }) =>
    [...protocol.members()]
      .filter(({ name, status }) => isLive(status) && !ignored.includes(name))
      .map(({ counter, name, peer }) => `${name} ${peer} ${counter}`),
  );
  const own = members.map(({ name }, i) => lists[i]!.find((entry) => entry.startsWith(`${name} `)));
  return lists.every((list) => list.length === own.length && list.every((it) => own.includes(it)));
}

const CASES = (['hearsay', 'serf'] as const).flatMap((design) =>
  CHANGE_NAMES.filter((change) => change !== 'churn').map((change) => ({ design, change })),
);

test.each(CASES)('$design, $change: the measures match raw lists and events', (setting) => {
  const rightAtMs: number[] = [];
  const sent: number[] = [];
  const lastFailureMs = new Map<string, number>();
  const apply = vi.spyOn(Simulation.prototype, 'apply');
  let observedMs = (): number => 0;
  const victims = () => apply.mock.calls.flatMap(([one]) => (one.type === 'crash' ? one.node : []));
  const result = observedBurst({ ...setting, nodes: 10, seed: 1 }, (simulation) => {
    const startMs = simulation.elapsedMs;
    observedMs = () => simulation.elapsedMs - startMs;
    const checkAt = (ms: number): void =>
      simulation.at(startMs + ms, () => {
        if (listsAreRight(simulation, victims())) rightAtMs.push(ms);
        checkAt(ms + 10);
      });
    checkAt(10);
    simulation.observeMessages({
      handleSend: (_message, bytes, node) => void (sent[node] = (sent[node] ?? 0) + bytes),
      handleReceipt() {},
    });
    simulation.on((_, event) => {
      if (event.type === 'member-failed')
        lastFailureMs.set(event.member.name, simulation.elapsedMs - startMs);
    });
  });
  const { agreedMs, busiestBytes, bytesPerNode, changeMs, crashedAtMs, crashKnownMs } = result;
  expect([result.finished, victims().length]).toEqual([true, 1]);
  expect(changeMs + agreedMs!).toBeCloseTo(rightAtMs.find((ms) => ms > changeMs)!);
  expect(crashedAtMs! + crashKnownMs!).toBeCloseTo(lastFailureMs.get(victims()[0]!)!);
  expect(result.observedMs).toBeCloseTo(observedMs());
  expect(result.bytesPerNodePerSecond).toBeCloseTo((1000 * bytesPerNode) / observedMs());
  // Handshakes come on top, and a message isn't sent if its connection never opens.
  const senders = Object.values(sent);
  const mean = senders.reduce((a, b) => a + b) / senders.length;
  for (const ratio of [bytesPerNode / mean, busiestBytes / Math.max(...senders)]) {
    expect(ratio).toBeGreaterThan(setting.change === 'outage' ? 0.8 : 0.95);
    expect(ratio).toBeLessThan(1.2);
  }
});

test('a run whose lists never become right is unfinished, and counts until its limit', () => {
  const options = { change: 'tags', nodes: 10, crash: 0, limit: 3000, seed: 1 } as const;
  let rightChecks = 0;
  let dials = (): number => 0;
  const result = observedBurst(options, (simulation) => {
    const before = simulation.counters.dials;
    dials = () => simulation.counters.dials - before;
    simulation.apply({ type: 'partition', groups: [['node-8']] });
    for (let ms = 10; ms <= 3000; ms += 10)
      simulation.after(ms, () => void (rightChecks += Number(listsAreRight(simulation, []))));
  });
  expect(rightChecks).toBe(0);
  expect(result).toMatchObject({ finished: false, agreedMs: null, observedMs: 3000 });
  expect(result.connectionsPerNode).toBe(dials() / 10);
});

test('a member that lists the crashed one as alive again does not know of the crash', () => {
  const options = { ...BURST_DEFAULTS, change: 'tags', seed: 1 } as const;
  const cluster = new DesignCluster(hearsayBursts, options, { running: 10, size: 10 });
  const { simulation } = cluster;
  expect(cluster.isWatched(9)).toBe(false);
  simulation.run(5000);
  expect(cluster.isWatched(9)).toBe(true);
  const { info } = simulation.host(9).protocol;
  const crash = new ObservedCrash(cluster, 9);
  simulation.run(2000);
  expect(crash.knownSinceMs()).toBeGreaterThan(crash.atMs);
  const newer = makeMemberInfo({ ...info, incarnation: info.incarnation + 1 });
  const late = { type: 'gossip', updates: [aliveUpdate(newer)] } as const;
  simulation.host(0).call((protocol, env) => protocol.receive(env, info.peer, late));
  expect(crash.knownSinceMs()).toBeNull();
  simulation.run(20_000);
  expect(crash.knownSinceMs()).toBeGreaterThan(crash.atMs + 2000);
});

test.each(['hearsay', 'serf'] as const)('%s: a merge starts from two settled sides', (design) => {
  let live: number[] = [];
  observedBurst({ design, change: 'merge', nodes: 6, count: 2, seed: 1 }, ({ hosts }) => {
    live = hosts.map(({ protocol }) => protocol.live);
  });
  expect(live).toEqual([4, 4, 4, 4, 2, 2]);
});

test('churn replaces members at the given rate, in a cluster that has its tombstones', () => {
  let first: HearsaySimulation['hosts'][number] | undefined;
  const options = { change: 'churn', nodes: 8, count: 3, rate: 0.5, crash: 0, seed: 1 } as const;
  const result = observedBurst({ ...options, tombstones: 500, tagBytes: 90 }, (simulation) => {
    first = simulation.host(0);
    expect(simulation.counters.bytes).toBeLessThan(50_000); // Nobody gossips the tombstones.
  });
  expect(result).toMatchObject({ finished: true, changeMs: 4000, crashedAtMs: null });
  const members = [...first!.protocol.allMembers()];
  expect([first!.protocol.live, members.length]).toEqual([8, 511]);
  expect(new Set(members.map(({ tags }) => tagsBytes(tags)))).toEqual(new Set([90]));
});
