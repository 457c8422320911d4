/** Counts what a run has to simulate, without running it. `prices.ts` says what that costs. */
import { PRESETS } from '../../membership/contract/config.ts';
import { drawScenario } from '../../sim/scenario/draw-scenario.ts';
import { FieldError } from '../../sim/scenario/field-error.ts';
import { clusterSize } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { callBytes, callCount } from '../designs/hearsay/command-arguments.ts';
import type { BurstSetting } from '../studies/burst/burst-setting.ts';

/** What an average node goes through. */
export interface Workload {
  readonly nodes: number;
  /** Nodes that take the place of others. Those stay in memory. */
  readonly newcomers: number;
  /** Simulated time. */
  readonly seconds: number;
  /** The part of it in which changes are spreading. */
  readonly busySeconds: number;
  /** Members that join, restart, refute or change their tags. */
  readonly joins: number;
  /** Members that leave. */
  readonly leaves: number;
  /** Members that fail or are cut off. */
  readonly failures: number;
  /** Most members that are suspected at the same time. */
  readonly suspects: number;
}

/** Members that change in the same way, at one time or evenly until `toMs`. */
interface Change {
  readonly kind: 'joins' | 'leaves' | 'failures';
  readonly count: number;
  readonly atMs: number;
  readonly toMs?: number;
}

/** Time for which nodes gossip about one change. */
const GOSSIP_MS = { joins: 1500, leaves: 1500, failures: 4000 };
/** Time for which a member stays suspected, in a large cluster. */
const SUSPICION_MS = 20_000;

export function workloadOf(nodes: number, untilMs: number, changes: readonly Change[]): Workload {
  const totals = { joins: 0, leaves: 0, failures: 0 };
  let [busyMs, busyUntilMs] = [0, 0];
  /** Failures, by the period of `SUSPICION_MS` in which they begin. */
  const suspects = new Map<number, number>();
  const happened = changes.filter(({ atMs, count }) => count > 0 && atMs <= untilMs);
  for (const { atMs, count, kind, toMs = atMs } of happened.toSorted((a, b) => a.atMs - b.atMs)) {
    totals[kind] += count;
    const endMs = Math.min(
      untilMs,
      Math.min(toMs, atMs + count * GOSSIP_MS[kind]) + GOSSIP_MS[kind],
    );
    busyMs += Math.max(0, endMs - Math.max(atMs, busyUntilMs));
    busyUntilMs = Math.max(busyUntilMs, endMs);
    if (kind !== 'failures') continue;
    const period = Math.floor(atMs / SUSPICION_MS);
    const atOnce = count / Math.max(1, (toMs - atMs) / SUSPICION_MS);
    suspects.set(period, (suspects.get(period) ?? 0) + atOnce);
  }
  return {
    nodes,
    newcomers: 0,
    seconds: untilMs / 1000,
    busySeconds: busyMs / 1000,
    ...totals,
    suspects: Math.min(
      nodes,
      suspects.values().reduce((a, b) => Math.max(a, b), 0),
    ),
  };
}

/** Draws the faults of a scenario for its own size, or for a smaller cluster. */
export function drawnAt(scenario: Scenario, size: number): Scenario {
  if (size === clusterSize(scenario)) return drawScenario(scenario);
  const fewer = (given: Scenario): Scenario => {
    const { nodes } = given;
    if (typeof nodes === 'number') return { ...given, nodes: size };
    return { ...given, nodes: nodes.filter(({ replaces }, i) => i < size || replaces) };
  };
  try {
    return drawScenario(fewer(scenario));
  } catch (error) {
    if (!(error instanceof FieldError)) throw error;
    // The timeline needs the missing nodes, so assume as many faults as before.
    return fewer(drawScenario(scenario));
  }
}

/** Takes a drawn scenario. */
export function scenarioWorkload(scenario: Scenario): Workload {
  const { faults, nodes, start, untilMs } = scenario;
  const size = clusterSize(scenario);
  const late = typeof nodes === 'number' ? [] : nodes.filter(({ atMs }) => atMs);
  const all = typeof nodes === 'number' ? nodes : nodes.length;
  const workload = workloadOf(size, untilMs, [
    { kind: 'joins', atMs: 0, count: start === 'converged' ? 0 : all - late.length },
    ...late.map(({ atMs = 0 }): Change => ({ kind: 'joins', atMs, count: 1 })),
    ...faults.flatMap((fault) => changesOf(fault, size)),
  ]);
  return { ...workload, newcomers: all - size };
}

function changesOf(fault: ScenarioFault, size: number): Change[] {
  const { atMs } = fault;
  const change = (kind: Change['kind'], count = 1): Change => ({ kind, atMs, count });
  // A member that was given up refutes that when it returns.
  const absence = (count: number): Change[] => [change('failures', count), change('joins', count)];
  switch (fault.type) {
    case 'crash':
    case 'power-off':
      return [change('failures')];
    case 'pause':
    case 'starve':
      return absence(1);
    case 'throttle':
      return fault.quota < 1 ? absence(1) : [];
    case 'partition':
      return absence(cutOff(fault.groups, size));
    case 'one-way-cut':
      return absence(Math.min(size / 2, (fault.from.length * fault.to.length) / size));
    case 'restart':
    case 'move':
      return [change('joins')];
    case 'command':
      if (/leave|evict/.test(fault.command)) return [change('leaves')];
      return /update|zone|join/.test(fault.command) ? [change('joins')] : [];
    default:
      return [];
  }
}

/** Mean number of members on other sides than a node's own. */
function cutOff(groups: readonly (readonly string[])[], size: number): number {
  const sides = groups.map(({ length }) => length);
  const listed = sides.reduce((a, b) => a + b, 0);
  // The groups may name nodes that a smaller cluster lacks, so assume that it's split in half.
  if (listed > size) return size / 2;
  return size - [...sides, size - listed].reduce((sum, side) => sum + side ** 2, 0) / size;
}

/** Simulated time before a burst begins, and after the lists agree. */
const BURST_MARGIN_MS = 10_000;
/** Time until the lists usually agree. Serf's rare push-pull has to repair what gossip drops. */
const SETTLE_MS = {
  hearsay: { few: 3000, many: 3000, outage: 18_000 },
  serf: { few: 20_000, many: 90_000, outage: 60_000 },
};
/** Changes that fit a few packets. */
const FEW_MAX = 30;

export function burstWorkload(setting: BurstSetting & { readonly count: number }): Workload {
  const { change, count, crash, crashAfter = 0, design, limit, nodes, rate } = setting;
  const toMs = rate === undefined ? 0 : (1000 * count) / rate;
  const each = (kind: Change['kind'], members = count): Change => {
    return { kind, count: members, atMs: 0, toMs };
  };
  const separated = (2 * count * (nodes - count)) / nodes;
  const changes = {
    start: [each('joins')],
    tags: [each('joins')],
    restart: [each('leaves'), each('joins')],
    churn: [each('leaves'), each('joins')],
    outage: [each('failures')],
    // The sides start with each other's tombstones. A small one returns without making all refute.
    merge: [each('leaves', separated), each('joins', separated)],
  }[change];
  const pace =
    change === 'outage' ? change : Math.min(count, rate ?? count) > FEW_MAX ? 'many' : 'few';
  const waitMs = Math.min(limit, SETTLE_MS[design][pace]);
  const untilMs = BURST_MARGIN_MS + Math.max(toMs, crashAfter) + waitMs;
  const crashed: Change = { kind: 'failures', count: crash, atMs: toMs / 2 };
  const workload = workloadOf(nodes, untilMs, [...changes, crashed]);
  return { ...workload, newcomers: change === 'churn' ? count : 0 };
}

/** A node's queue takes about so many events at once. */
const EVENTS_MAX = 1024;

/** The writes and events of a scenario, without those that the limits of a node refuse. */
export function dataOf({
  config,
  faults,
}: Scenario): Record<'commands' | 'calls' | 'bytes', number> {
  const { mapEntriesMax, stateEntriesMax, valuesBytesMax } = { ...PRESETS.lan, ...config };
  const total = { commands: 0, calls: 0, bytes: 0 };
  for (const fault of faults) {
    if (fault.type !== 'command' || !/set|fill|publish/.test(fault.command)) continue;
    const { argument, command } = fault;
    const callsMax = { fill: stateEntriesMax, 'map-fill': mapEntriesMax }[command] ?? EVENTS_MAX;
    const calls = Math.min(callCount(command, argument), callsMax);
    total.commands++;
    total.calls += calls;
    total.bytes += Math.min(calls * callBytes(command, argument), valuesBytesMax);
  }
  // A recorded run is checked only when it starts.
  return { ...total, calls: total.calls || 0, bytes: total.bytes || 0 };
}
