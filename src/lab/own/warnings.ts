/** Weaknesses that a correct final state can hide. A simple protocol may accept them. */
import { episodesOf, inForce } from '../../sim/scenario/episodes.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { happenedFaults } from '../measures/lasting-faults.ts';
import type { OwnDesign } from './own-design.ts';
import { isJudged, lastFaultMs, type OwnRun } from './own-run.ts';
import { neighboursOf, separatedPair } from './topology.ts';
import type { Entry, RowChange } from './views.ts';
import type { MemberWarning, TrafficWarning } from './warning.ts';

export type Warning = MemberWarning | TrafficWarning;

/** Traffic is counted in windows of this share of the settling time. */
const WINDOWS = 4;
/** Time for gossip to catch up after a fault. */
const RECOVERY_MS = 10_000;

/** Subscribes to a run. The returned function gives its warnings after it has ended. */
export function watchWarnings(design: OwnDesign, scenario: Scenario, run: OwnRun): () => Warning[] {
  if (design.hasCheck || !isJudged(scenario)) return () => [];
  const changes: Entry<RowChange>[] = [];
  run.entryListeners.push((entry) => entry.type === 'members' && changes.push(entry));
  const windowMs = (scenario.untilMs - lastFaultMs(scenario)) / WINDOWS;
  const traffic = countTraffic(run, scenario.untilMs, windowMs, 2);
  return () =>
    [
      falsePositive(scenario, changes),
      revival(happenedFaults(scenario), changes),
      extraTraffic(traffic, idleTraffic(design, scenario, windowMs), scenario.untilMs, windowMs),
    ].filter((warning) => warning !== undefined);
}

/** Looks only at the time in which one cut link has been the only fault. */
function falsePositive(
  scenario: Scenario,
  changes: readonly Entry<RowChange>[],
): MemberWarning | undefined {
  const [first, next] = happenedFaults(scenario).filter(({ type }) => type !== 'command');
  if (first?.type !== 'pair-cut' || first.pairs.length !== 1) return undefined;
  const [pair, names] = [first.pairs[0]!, nodesOf(scenario).map(({ name }) => name)];
  const cut = [names.indexOf(pair[0]), names.indexOf(pair[1])] as const;
  if (separatedPair(neighboursOf(scenario.topology, names.length), names.length, { cut }))
    return undefined;
  const doubt = changes
    .filter(({ atMs }) => atMs > first.atMs && atMs < (next?.atMs ?? Infinity))
    .find(
      ({ before, key, node }) =>
        before === 'alive' && pair.every((one) => one === key || one === node),
    );
  return doubt && memberWarning('false-positive', [doubt]);
}

function revival(
  faults: readonly ScenarioFault[],
  changes: readonly Entry<RowChange>[],
): MemberWarning | undefined {
  const verdicts = new Map<string, Entry<RowChange>>();
  for (const change of changes) {
    const { atMs, before = 'dead', key, node, value = 'dead' } = change;
    if (value === 'dead' && before !== 'dead') verdicts.set(`${node} ${key}`, change);
    const verdict = value === 'alive' && verdicts.get(`${node} ${key}`);
    if (!verdict) continue;
    const lastLife = (name: string): ScenarioFault | undefined =>
      faults.findLast(
        (one) =>
          (one.type === 'crash' || one.type === 'restart') && one.node === name && one.atMs <= atMs,
      );
    const crash = lastLife(key);
    if (crash?.type !== 'crash' || crash.atMs > verdict.atMs) continue;
    // Otherwise the node may have missed the member's last message, which is then real news.
    const fromMs = crash.atMs - RECOVERY_MS;
    const hasRestarted = (lastLife(node)?.atMs ?? -Infinity) > fromMs;
    if (!hasRestarted && wereInTouch(faults, [node, key], fromMs, verdict.atMs))
      return memberWarning('revival', [verdict, change]);
  }
  return undefined;
}

/** True if no fault came between two nodes during this time. */
function wereInTouch(
  faults: readonly ScenarioFault[],
  pair: readonly [string, string],
  fromMs: number,
  toMs: number,
): boolean {
  const separates = (group: readonly string[]): boolean =>
    group.includes(pair[0]) !== group.includes(pair[1]);
  const episodes = inForce(episodesOf(faults, 'cut', 'udp-cut', 'pause'), fromMs, toMs);
  const wereApart = episodes.some(({ start }) => {
    if (start.type === 'partition') return start.groups.some(separates);
    return start.type !== 'pause' || pair.includes(start.node);
  });
  const past = faults.filter(({ atMs }) => atMs <= toMs);
  const hadLoss = past
    .filter((fault) => fault.type === 'loss')
    .some(({ loss }, i, all) => loss > 0 && (all[i + 1]?.atMs ?? Infinity) > fromMs);
  const hadJump = past.some((fault) => fault.type === 'wall-jump' && pair.includes(fault.node));
  return !wereApart && !hadLoss && !hadJump;
}

function memberWarning(type: MemberWarning['type'], changes: Entry<RowChange>[]): MemberWarning {
  const { atMs, key: member, node } = changes.at(-1)!;
  return { type, atMs, node, member, changes };
}

/** For each type of message, its counts in the last windows of a run, and the last message. */
type Traffic = ReadonlyMap<string, { counts: number[]; node: string; json: string }>;

function countTraffic(run: OwnRun, endMs: number, windowMs: number, length: number): Traffic {
  const traffic = new Map<string, NonNullable<ReturnType<Traffic['get']>>>();
  run.onMessage(({ from, json, type }) => {
    const window = Math.floor((endMs - run.elapsedMs) / windowMs);
    if (window >= length) return;
    const counts = traffic.get(type)?.counts ?? Array.from({ length }, () => 0);
    counts[window]!++;
    traffic.set(type, { counts, node: from, json });
  });
  return traffic;
}

const idleRuns = new WeakMap<OwnDesign, Map<string, Traffic>>();

/** The traffic of the same cluster without faults or writes, after its first window. */
function idleTraffic(design: OwnDesign, scenario: Scenario, windowMs: number): Traffic {
  const idle = { ...scenario, seed: 1, faults: [], checks: [], untilMs: 2 * WINDOWS * windowMs };
  const known = idleRuns.get(design) ?? new Map<string, Traffic>();
  const key = JSON.stringify(idle);
  if (known.has(key)) return known.get(key)!;
  const run = design.open(idle);
  const traffic = countTraffic(run, idle.untilMs, windowMs, 2 * WINDOWS - 1);
  run.runUntil();
  idleRuns.set(design, known.set(key, traffic));
  return traffic;
}

function extraTraffic(
  traffic: Traffic,
  idleLevels: Traffic,
  atMs: number,
  windowMs: number,
): TrafficWarning | undefined {
  const rate = (count: number): number => Number(((1000 * count) / windowMs).toPrecision(2));
  for (const [label, { counts, json, node }] of traffic) {
    const idle = Math.max(0, ...(idleLevels.get(label)?.counts ?? []));
    // The square root allows for chance in messages that are sent at random.
    if (Math.min(...counts) <= 1.5 * idle + 4 * Math.sqrt(idle)) continue;
    const [perSecond, idlePerSecond] = [rate(counts[0]!), rate(idle)];
    return { type: 'traffic', atMs, node, label, json, perSecond, idlePerSecond };
  }
  return undefined;
}
