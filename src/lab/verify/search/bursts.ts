/** Scenarios in which many members change at once, on a healthy network and with tight bounds. */
import { Xoshiro128 } from '../../../core/index.ts';
import type { Scenario, ScenarioFault, ScenarioNode } from '../../../sim/scenario/scenario.ts';
import { addressOf } from '../../../sim/simulation.ts';
import { Choices } from '../../basics/scenario-choices.ts';
import { burstWrites } from './burst-writes.ts';

/** Enough for the seeds, and for a few members in each role. */
export const BURST_NODES_MIN = 12;
const SEEDS = 2;
/** By then every member is watched. */
const FROM_MS = 4000;
/** Several times what a burst needs, but too short for the periodic push-pull to repair it. */
const AGREEMENT_MS = 15_000;
/** Long enough for most members of a lost group to be declared dead. */
const DETECTION_MS = 18_000;
/** Verdicts about a member keep its tags for 30 s after a change. */
const TAGS_SETTLED_MS = 32_000;
/** A leaving member stops within two seconds. */
const DOWNTIME_MS = 3000;

/** Timers for each member that a minority suspects. The usual limit allows as many among forty. */
const TIMERS_EACH = 30;
const DATA_CHECK = { type: 'data', boundMs: AGREEMENT_MS, rememberedMs: 86_400_000 } as const;

interface Fleet {
  readonly choices: Choices;
  /** All nodes but the seeds, in random order. */
  readonly names: readonly string[];
  readonly tagBytes: number;
}

interface Burst {
  readonly faults: readonly ScenarioFault[];
  /** Nodes that don't run from the start. */
  readonly newcomers?: readonly ScenarioNode[];
  /** Time at which the updates begin to flow. Default: {@link FROM_MS}. */
  readonly peakMs?: number;
  /** True if other failures overlap with a crash, so that it needn't be known promptly. */
  readonly hasFailures?: boolean;
}

const BURSTS = [massUpdate, rollingRestart, massLeave, massStart, crowd, outage, outages, merge];
/** These take ten times as long as the others. */
const MINORITY_SHARE = 0.06;
/**
 * Clusters of up to 32 members gossip everything. A wave needs more for a second level, and a
 * minority only checks its deaths if they are many.
 */
const SIZES = new Map([
  [crowd, [60, 120] as const],
  [minority, [150, 170] as const],
]);

export function bursts(
  seed: number,
  size: number | undefined,
): Omit<Scenario, 'version' | 'build' | 'seed' | 'design'> {
  const choices = new Choices(new Xoshiro128(seed, 'bursts'));
  const extras = new Choices(new Xoshiro128(seed, 'burst-extras'));
  const generate = extras.chance(MINORITY_SHARE) ? minority : choices.pick(BURSTS);
  const [least, most] = SIZES.get(generate) ?? [36, 64];
  const length = size ?? choices.between(least, most);
  const all = Array.from({ length }, (_, i) => `n${i}`);
  const tagBytes = choices.between(200, 450);
  const fleet = { choices, tagBytes, names: choices.pickSome(all.slice(SEEDS), all.length) };
  const loss = choices.pick([0, 0, 0.01]);
  const { faults: main, hasFailures, newcomers = [], peakMs = FROM_MS } = generate(fleet);
  const chatterMs = choices.chance(0.2) ? choices.between(1000, 5000) : 0;
  const writes = extras.chance(0.3) ? burstWrites(extras, all, peakMs - extras.below(2000)) : [];
  const faults = [
    ...main,
    ...writes,
    ...(choices.chance(0.25) ? massUpdate(fleet, peakMs + choices.below(2000)).faults : []),
    ...chatter(fleet, peakMs, chatterMs),
    ...removals(fleet, peakMs),
  ].sort((a, b) => a.atMs - b.atMs);
  const lastMs = Math.max(peakMs, faults.at(-1)?.atMs ?? 0);
  const lastFailureMs = faults.findLast(({ type }) => type === 'power-off')?.atMs ?? FROM_MS;
  const goneMs = AGREEMENT_MS + (hasFailures ? DETECTION_MS : 0);
  const crashMs = generate === massUpdate && loss === 0 ? 1000 : 3000;
  return {
    config: {
      seeds: all.slice(0, SEEDS).map((_, i) => addressOf(i)),
      tags: { text: 'x'.repeat(tagBytes) },
    },
    start: 'converged',
    nodes: all.map((name, i) => ({
      name,
      address: addressOf(i),
      ...newcomers.find((node) => node.name === name),
    })),
    network: { latency: { type: 'uniform', minMs: 0.2, maxMs: choices.pick([2, 2, 10]) }, loss },
    faults,
    untilMs: Math.max(lastMs + AGREEMENT_MS, lastFailureMs + goneMs) + DOWNTIME_MS,
    checks: [
      // Lists can't agree while a member keeps changing. Equal incarnations imply equal tags.
      { type: 'convergence', boundMs: AGREEMENT_MS + chatterMs, counters: true },
      { type: 'completeness', boundMs: goneMs },
      { type: 'accuracy', graceMs: AGREEMENT_MS },
      { type: 'one-life', boundMs: goneMs },
      { type: 'no-false-failure' },
      ...(generate === minority
        ? [{ type: 'bounded', timersMax: TIMERS_EACH * length } as const]
        : []),
      ...(writes.length > 0 ? [DATA_CHECK] : []),
      ...(hasFailures ? [] : [{ type: 'watched-crash', boundMs: crashMs } as const]),
    ],
  };
}

function massUpdate(fleet: Fleet, fromMs = FROM_MS): Burst {
  const { choices } = fleet;
  const withinMs = choices.pick([1, 100, 2000]);
  const nodes = someOf(fleet, 0.3, 1);
  return { faults: nodes.map((node) => update(fleet, node, fromMs + choices.below(withinMs))) };
}

function rollingRestart(fleet: Fleet): Burst {
  const apartMs = fleet.choices.pick([60, 100, 200]);
  const saved = fleet.choices.pick(['kept', 'wiped'] as const);
  const faults = someOf(fleet, 0.2, 0.7).flatMap((node, i): ScenarioFault[] => [
    leave(node, FROM_MS + i * apartMs),
    { atMs: FROM_MS + i * apartMs + DOWNTIME_MS, type: 'restart', node, saved },
  ]);
  return { faults, peakMs: FROM_MS + fleet.choices.pick([0, DOWNTIME_MS]) };
}

function massLeave(fleet: Fleet): Burst {
  const withinMs = fleet.choices.pick([1, 100, 2000]);
  const nodes = someOf(fleet, 0.15, 0.5);
  return { faults: nodes.map((node) => leave(node, FROM_MS + fleet.choices.below(withinMs))) };
}

/** Newcomers know one seed. It may fail halfway, or the members that it would refer them to. */
function massStart(fleet: Fleet): Burst {
  const { choices, names } = fleet;
  const withinMs = choices.pick([10, 100, 800]);
  const newcomers = someOf(fleet, 0.4, 1).map((name) => ({
    name,
    atMs: FROM_MS + choices.below(withinMs),
    config: { seeds: [addressOf(0)] },
  }));
  const atMs = FROM_MS + choices.between(withinMs / 2, withinMs + 20);
  const running = names.filter((_, i) => (newcomers[i]?.atMs ?? 0) < atMs);
  const victims = choices.pick([[], ['n0'], choices.pickSome(running, choices.between(2, 12))]);
  const type = choices.pick(['crash', 'power-off'] as const);
  const faults = victims.map((node): ScenarioFault => ({ atMs, type, node }));
  if (victims.includes('n0'))
    faults.push({ atMs: atMs + choices.between(100, 4000), type: 'restart', node: 'n0' });
  return { faults, newcomers, hasFailures: victims.length > 0, peakMs: FROM_MS + withinMs };
}

/**
 * Enough newcomers for waves, through one seed or both. While the first waves are under way, the
 * seed or early newcomers, which are the inner nodes of the tree, stop or pause.
 */
function crowd(fleet: Fleet): Burst {
  const { choices } = fleet;
  const withinMs = choices.pick([10, 300, 2000]);
  const seeds = choices.pick([[0], [0], [0, 1]]).map(addressOf);
  const newcomers = someOf(fleet, 0.7, 1).map((name, i, { length }) => ({
    name,
    atMs: FROM_MS + Math.floor((i * withinMs) / length),
    config: { seeds },
  }));
  const atMs = FROM_MS + choices.between(withinMs / 2, withinMs + 250);
  const running = newcomers.filter((node) => node.atMs < atMs).map(({ name }) => name);
  const inner = choices.pickSome(running.slice(0, 8), choices.between(1, 4));
  const victims = choices.pick([[], ['n0'], inner, choices.pickSome(running, 6)]);
  const type = choices.pick(['crash', 'power-off', 'pause', 'leave'] as const);
  const faults = victims.map((node) =>
    type === 'leave' ? leave(node, atMs) : { atMs, type, node },
  );
  const backMs = atMs + choices.between(100, 4000);
  if (type === 'pause')
    faults.push(...victims.map((node) => ({ atMs: backMs, type: 'resume', node }) as const));
  else if (victims.includes('n0'))
    faults.push({ atMs: backMs + DOWNTIME_MS, type: 'restart', node: 'n0' });
  return { faults, newcomers, hasFailures: victims.length > 0, peakMs: FROM_MS + withinMs };
}

/**
 * A second outage during the first, right after a change of tags or long after it. In the second
 * case, one member was cut off and missed the change, so the verdicts lack tags that it needs.
 */
function outages(fleet: Fleet): Burst {
  const { choices, names } = fleet;
  const isLate = choices.chance(0.5);
  const fromMs = FROM_MS + (isLate ? TAGS_SETTLED_MS : choices.between(100, 2000));
  const peakMs = fromMs + choices.between(500, DETECTION_MS / 2);
  const lost = someOf(fleet, 0.25, 0.5);
  const faults: ScenarioFault[] = [
    ...lost.slice(0, 8).map((node) => update(fleet, node, FROM_MS)),
    ...lost.map((node, i) => ({ atMs: i % 2 ? peakMs : fromMs, type: 'power-off', node }) as const),
  ];
  if (isLate) {
    faults.push({ atMs: FROM_MS - 1, type: 'partition', groups: [names.slice(-1)] });
    faults.push({ atMs: fromMs + choices.below(3000), type: 'heal' });
  }
  return { faults, peakMs, hasFailures: true };
}

/** One member sleeps through the outage, so it must accept many deaths that it never suspected. */
function outage(fleet: Fleet): Burst {
  const { choices, names } = fleet;
  const type = choices.pick(['crash', 'power-off'] as const);
  const peakMs = FROM_MS + choices.between(2000, DETECTION_MS);
  const faults: ScenarioFault[] = [
    { atMs: FROM_MS - 1, type: 'pause', node: names.at(-1)! },
    ...someOf(fleet, 0.15, 0.4).map((node) => ({ atMs: FROM_MS, type, node })),
    { atMs: peakMs, type: 'resume', node: names.at(-1)! },
  ];
  return { faults, peakMs, hasFailures: true };
}

/** The sides have usually given each other up, and one of their deaths may be real. */
function merge(fleet: Fleet): Burst {
  const { choices, names } = fleet;
  const peakMs = FROM_MS + choices.between(DETECTION_MS / 2, 1.5 * DETECTION_MS);
  const faults: ScenarioFault[] = [
    { atMs: FROM_MS, type: 'partition', groups: [someOf(fleet, 0.15, 0.5)] },
    { atMs: peakMs, type: 'heal' },
  ];
  if (choices.chance(0.3))
    faults.push({
      atMs: choices.between(FROM_MS, peakMs),
      type: 'crash',
      node: choices.pick(names),
    });
  return { faults, peakMs, hasFailures: true };
}

/**
 * A small group is cut off, and returns before or after it has given up on the others. Some of
 * those die meanwhile. If all of them do, a member that has slept through it wakes up.
 */
function minority({ choices, names }: Fleet): Burst {
  const group = names.slice(0, choices.between(3, Math.max(3, Math.floor(names.length / 12))));
  const others = names.slice(group.length);
  const peakMs = FROM_MS + choices.between(DETECTION_MS / 3, 2 * DETECTION_MS);
  const lost = choices.pick([[], [], choices.pickSome(others, 5), ['n0', 'n1', ...others]]);
  const faults = lost.map((node): ScenarioFault => ({ atMs: FROM_MS, type: 'power-off', node }));
  if (lost.length > others.length) {
    faults.push({ atMs: FROM_MS - 1, type: 'pause', node: group[0]! });
    faults.push({ atMs: peakMs, type: 'resume', node: group[0]! });
  } else {
    faults.push({ atMs: FROM_MS, type: 'partition', groups: [group] });
    faults.push({ atMs: peakMs, type: 'heal' });
  }
  return { faults, peakMs, hasFailures: true };
}

/** One member changes its tags up to 100 times a second. */
function chatter(fleet: Fleet, fromMs: number, forMs: number): ScenarioFault[] {
  const [node, apartMs] = [fleet.choices.pick(fleet.names), fleet.choices.pick([10, 50])];
  const length = Math.ceil(forMs / apartMs);
  return Array.from({ length }, (_, i) => update(fleet, node, fromMs + i * apartMs));
}

/** A crash and an eviction, whose news must not drown in the burst. */
function removals({ choices, names }: Fleet, peakMs: number): ScenarioFault[] {
  const faults: ScenarioFault[] = [];
  const during = (): number => peakMs + choices.between(1, 2500);
  if (choices.chance(0.6))
    faults.push({ atMs: during(), type: 'crash', node: choices.pick(names) });
  if (choices.chance(0.25)) {
    const argument = choices.pick(names);
    faults.push({ atMs: during(), type: 'command', node: 'n1', command: 'evict', argument });
  }
  return faults;
}

/** The first nodes, between two shares of the fleet. */
function someOf({ choices, names }: Fleet, least: number, most: number): readonly string[] {
  const { length } = names;
  return names.slice(0, choices.between(Math.ceil(least * length), Math.ceil(most * length)));
}

function update({ tagBytes }: Fleet, node: string, atMs: number): ScenarioFault {
  const argument = `${atMs}`.padEnd(tagBytes, 'x');
  return { atMs, type: 'command', node, command: 'update', argument };
}

function leave(node: string, atMs: number): ScenarioFault {
  return { atMs, type: 'command', node, command: 'leave' };
}
