/**
 * Random scenarios of a mass start: a few members write data, many processes join at once, and any
 * of them may fail at any moment. In a quarter of them, all seeds restart together instead.
 *
 * A node's `config` is a {@link JoinConfig}. The commands are those of `join-program.ts`.
 */
import type { DiscoveryOptions } from '../../../../cluster/options/join-cluster-options.ts';
import { Xoshiro128 } from '../../../../core/index.ts';
import type { Scenario, ScenarioFault, ScenarioNode } from '../../../../sim/scenario/scenario.ts';
import { Choices } from '../../../basics/scenario-choices.ts';
import { overloadsOf, type OverloadOptions } from '../../search/overloads.ts';
import { lastEntryMs, type ApplicationOptions } from '../application-scenario.ts';

/** The `design` of these scenarios, and their name in `sim search --faults`. */
export const JOINS = 'joins';

/** Time after the last entry. Allows for a join's timeout and the longest backoff with `retry`. */
export const CALM_MS = 60_000;

/** Options of `joinCluster`, with process names as `seeds`. */
export interface JoinConfig extends DiscoveryOptions {
  /** True if the process has no `name`, so that it has the defaults of discovery. */
  readonly discovers?: boolean;
  /** Makes `seeds` a function with this fault. */
  readonly source?: SourceFault;
}

export interface SourceFault {
  readonly fault: 'slow' | 'empty' | 'failing';
  readonly forMs: number;
}

/** `nodes` is the number of newcomers. */
export function joinScenario(options: ApplicationOptions & OverloadOptions): Scenario {
  const { seed, build, nodes } = options;
  const plan = new Plan(seed, nodes);
  const variant = new Choices(new Xoshiro128(seed, `${JOINS} variant`));
  const processes = variant.chance(0.25) ? restartSeeds(plan) : startProcesses(plan, variant);
  for (const node of plan.members) plan.faults.push(command(WRITE_MS, node, 'write', size(plan)));
  addFaults(plan);
  const faults = plan.faults.toSorted((a, b) => a.atMs - b.atMs);
  const maxMs = plan.pick([1, 2, 2, 2, 10]);
  const loss = plan.pick([0, 0, 0, 0, 0.01, 0.03]);
  const scenario: Scenario = {
    version: 1,
    build,
    seed,
    design: JOINS,
    config: plan.chance(0.15) ? { retry: true } : {},
    nodes: processes,
    network: { latency: { type: 'uniform', minMs: maxMs / 10, maxMs }, ...(loss > 0 && { loss }) },
    faults,
    checks: [],
    untilMs: lastEntryMs(processes, faults) + CALM_MS,
  };
  const overloaded = overloadsOf(options)?.addTo(scenario, {
    names: [...plan.members, ...plan.newcomers],
    central: plan.seeds,
    span: [OVERLOADS_FROM_MS, START_MS + OVERLOADS_MS],
    momentsMs: [START_MS, START_MS, ...faults.map(({ atMs }) => atMs)],
  });
  if (overloaded === undefined) return scenario;
  return { ...overloaded, untilMs: lastEntryMs(processes, overloaded.faults) + CALM_MS };
}

/** The scenario so far. */
class Plan extends Choices {
  /** Processes that run before the mass start. The first one bootstraps the cluster. */
  readonly members: readonly string[];
  readonly newcomers: readonly string[];
  /** The running members in the seed list. */
  readonly seeds: readonly string[];
  /** Duration of the mass start. */
  readonly spreadMs: number;
  readonly faults: ScenarioFault[] = [];
  /** End of each process's last fault. Overlapping faults of one process would end each other. */
  readonly recoveryMs = new Map<string, number>();

  constructor(seed: number, newcomers: number | undefined) {
    super(new Xoshiro128(seed, JOINS));
    this.members = names('old', this.pick([1, 1, 2, 3, 4, 5, 6]));
    // Seeds only send waves to a crowd of more than 32.
    const count = this.chance(0.8) ? this.between(35, 80) : this.between(2, 8);
    this.newcomers = names('new', newcomers ?? count);
    this.seeds = this.members.slice(0, this.pick([1, 1, 2, 3]));
    this.spreadMs = this.pick([2, 10, 10, 50, 200, 1000]);
  }
}

function startProcesses(plan: Plan, variant: Choices): ScenarioNode[] {
  const { members, newcomers } = plan;
  const seeds = [...seedList(plan)];
  const nodes: ScenarioNode[] = [];
  if (plan.chance(0.2)) {
    seeds.splice(plan.below(seeds.length + 1), 0, STALE);
    nodes.push({ name: STALE, atMs: 1 });
    plan.faults.push({ atMs: 0, type: plan.pick(['crash', 'power-off']), node: STALE });
  }
  // Without seeds, the first member bootstraps a new cluster after every restart.
  const hasSeeds = seeds.length > 1 && members.length > 1 && plan.chance(0.5);
  const first = hasSeeds ? { seeds, startAloneAfterMs: START_ALONE_MS } : { seeds: [] };
  for (const [i, name] of members.entries()) {
    nodes.push({ name, atMs: 1 + 20 * i, config: i === 0 ? first : { seeds } });
  }
  const badShare = variant.pick([0, 0, 0, 0.3]);
  for (const name of newcomers) {
    const fault = variant.pick(['slow', 'empty', 'failing'] as const);
    const isBad = !seeds.includes(name) && variant.chance(badShare);
    const source = isBad && { source: { fault, forMs: variant.below(variant.pick(OUTAGES_MS)) } };
    const atMs = START_MS + plan.below(plan.spreadMs + 1);
    nodes.push({ name, atMs, config: { seeds, ...source } });
  }
  return nodes;
}

/**
 * All processes have the same fixed list. Its seeds stop together, and return while members that it
 * doesn't show keep running. Sometimes one seed is cut off with them instead, and keeps the data.
 */
function restartSeeds(plan: Plan): ScenarioNode[] {
  const { members, newcomers, seeds } = plan;
  const config = { seeds, discovers: true };
  const downMs = 1 + plan.below(plan.pick(OUTAGES_MS));
  const stopMs = START_MS - 1;
  const how = plan.pick(['crash', 'crash', 'power-off', 'leave'] as const);
  const keeper = seeds.length > 1 && plan.chance(0.5) ? seeds.at(-1) : undefined;
  for (const node of seeds.filter((seed) => seed !== keeper)) {
    // A leave takes a moment, and a restart would cut it short.
    const backMs =
      stopMs + downMs + plan.below(plan.pick([1, 50, 1000])) + (how === 'leave' ? 2500 : 0);
    plan.faults.push(
      how === 'leave' ? command(stopMs, node, how) : { atMs: stopMs, type: how, node },
    );
    plan.faults.push({ atMs: backMs, type: 'restart', node });
    plan.recoveryMs.set(node, backMs);
  }
  if (keeper !== undefined) {
    const others = members.filter((name) => !seeds.includes(name));
    const healMs = stopMs + downMs + plan.below(15_000);
    plan.faults.push(
      { atMs: stopMs, type: 'partition', groups: [[keeper, ...others]], name: KEEPERS },
      { atMs: healMs, type: 'heal', name: KEEPERS },
    );
    for (const node of [keeper, ...others]) plan.recoveryMs.set(node, healMs);
  }
  // Half of the newcomers join before, so that the seeds have unlisted survivors.
  const atMsOf = (i: number): number =>
    (keeper === undefined && i % 2 === 0 ? SURVIVORS_MS : START_MS) + plan.below(plan.spreadMs + 1);
  return [
    ...members.map((name, i) => ({ name, atMs: 1 + 20 * i, config })),
    ...newcomers.map((name, i) => ({ name, atMs: atMsOf(i), config })),
  ];
}

/** Draws the list that all processes share: running members, and sometimes starting ones. */
function seedList(plan: Plan): readonly string[] {
  const { members, newcomers, seeds } = plan;
  if (plan.chance(0.65)) return seeds;
  const all = plan.chance(0.6)
    ? [...members, ...newcomers]
    : [...seeds, ...plan.pickSome(newcomers, plan.between(1, 3))];
  return plan.chance(0.5) ? all : plan.pickSome(all, all.length);
}

function size(plan: Plan): string {
  return plan.pick(['small', 'small', 'small', 'small', 'many', 'large']);
}

/** Each fault tends to hit the recovery from the one before. */
function addFaults(plan: Plan): void {
  let atMs = START_MS + plan.pick([0, 0, plan.below(plan.spreadMs + 1)]);
  let count = plan.pick([0, 1, 1, 1, 1, 1, 2, 2, 2, 3]);
  // The riskiest moment is between a seed's acceptance and its wave, so oversample it.
  if (plan.chance(0.4)) {
    atMs += plan.below(WAVE_MS);
    strike(plan, atMs, plan.pick(['crash', 'crash', 'power-off', 'leave']), plan.seeds);
    count--;
  }
  for (; count > 0; count--) {
    atMs += plan.below(plan.pick(FAULT_DELAYS_MS));
    const kind = plan.pick(KINDS);
    strike(plan, atMs, kind, kind === 'cancel' ? someNewcomers(plan) : plan.pick(VICTIMS)(plan));
  }
}

/** Makes processes fail in the same way, at nearly the same time. */
function strike(plan: Plan, atMs: number, kind: Kind, candidates: readonly string[]): void {
  const victims = candidates.filter((node) => (plan.recoveryMs.get(node) ?? 0) < atMs);
  const forMs = 1 + plan.below(plan.pick(OUTAGES_MS));
  const restarts = kind !== 'cancel' && plan.chance(0.4);
  const jitterMs = plan.pick([0, 0, 50]);
  if (kind === 'cut' && victims.length > 0) {
    const name = victims[0]!;
    const mode = plan.pick(['drop', 'drop', 'reject'] as const);
    plan.faults.push(
      { atMs, type: 'partition', groups: [victims], name, mode },
      { atMs: atMs + forMs, type: 'heal', name },
    );
  }
  for (const node of victims) {
    const fromMs = atMs + plan.below(jitterMs + 1);
    const toMs = fromMs + forMs;
    const isFinal = kind !== 'cut' && kind !== 'pause' && !restarts;
    plan.recoveryMs.set(node, isFinal ? Infinity : toMs);
    if (kind === 'cut') continue;
    const isCommand = kind === 'leave' || kind === 'cancel';
    plan.faults.push(isCommand ? command(fromMs, node, kind) : { atMs: fromMs, type: kind, node });
    if (isFinal) continue;
    plan.faults.push({ atMs: toMs, type: kind === 'pause' ? 'resume' : 'restart', node });
  }
}

const KINDS = ['crash', 'crash', 'power-off', 'pause', 'cut', 'leave', 'cancel'] as const;
type Kind = (typeof KINDS)[number];

const VICTIMS: readonly ((plan: Plan) => readonly string[])[] = [
  (plan) => [plan.pick(plan.seeds)],
  (plan) => [plan.pick(plan.seeds)],
  (plan) => plan.seeds,
  (plan) => [...plan.seeds, ...someNewcomers(plan)],
  (plan) => plan.pickSome(plan.members, plan.between(1, plan.members.length)),
  someNewcomers,
];

function someNewcomers(plan: Plan): string[] {
  const { length } = plan.newcomers;
  return plan.pickSome(plan.newcomers, plan.pick([1, 3, Math.ceil(length / 3), length - 1]));
}

function command(atMs: number, node: string, name: string, argument?: string): ScenarioFault {
  return { atMs, type: 'command', node, command: name, ...(argument && { argument }) };
}

function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}-${i}`);
}

/** A seed that never starts, so that its address is silent. */
const STALE = 'stale';
/** Short, so that the first members have joined before they write. */
const START_ALONE_MS = 1000;
/** The first members have joined by then, even if they waited for absent seeds. */
const WRITE_MS = 4000;
/** Shortly after the writes have spread. */
const SURVIVORS_MS = 5500;
const KEEPERS = 'keepers';
/** Leaves the writes time to reach all members. */
const START_MS = 7000;
/** By then the survivors have joined. */
const OVERLOADS_FROM_MS = 6500;
/** Overloads end this long after the mass start at the latest: three join timeouts. */
const OVERLOADS_MS = 30_000;
/** A seed collects newcomers for this long before it sends them its list. */
const WAVE_MS = 200;
/** Upper bounds for the time to the next fault. A recovery takes seconds. */
const FAULT_DELAYS_MS = [20, 150, 300, 300, 300, 1000, 5000];
/** Upper bounds for the length of a fault. The last one exceeds the join timeout. */
const OUTAGES_MS = [100, 1000, 3000, 5000, 15_000];
