/**
 * Random scenarios for the search.
 *
 * A seed determines a cluster, a network, options and some overlapping faults. After the last fault
 * there is time for every guarantee to hold. So each violation is a bug: in the design, in the
 * simulator, or in the checker.
 */
import { UsageError, Xoshiro128 } from '../../../core/index.ts';
import { SAMPLE_SIZE as CACHE_SAMPLE_SIZE } from '../../../features/cache/sync-order.ts';
import { episodesOf } from '../../../sim/scenario/episodes.ts';
import { addressOf } from '../../../sim/simulation.ts';
import type { LatencyModel } from '../../../core/network/latency.ts';
import type { NetworkModel } from '../../../core/network/network.ts';
import type { Scenario, ScenarioCheck, ScenarioNode } from '../../../sim/scenario/scenario.ts';
import { areClocksNear, clockErrorMs, dataWrites, isStateWrite } from './data-writes.ts';
import type { ProgramOptions } from './data-writes.ts';
import { BURST_NODES_MIN, bursts } from './bursts.ts';
import { CACHE_CALM_MS, cacheCalls, cacheDeploys } from './cache-calls.ts';
import { featureCalls } from './feature-calls.ts';
import { forgottenFlows } from './network-faults.ts';
import { forgedData } from './forged-data.ts';
import { aged } from './aged.ts';
import { largeWrites } from './large-writes.ts';
import { outagePlace, outages } from './outages.ts';
import { overloadsOf, type OverloadOptions, type OverloadPlace } from './overloads.ts';
import { packetFaults } from './packet-faults.ts';
import { queryAsks } from './query-asks.ts';
import { correctedClock, LAST_WRITES_MS } from './everyday-faults.ts';
import { BOUND_MS, SEARCH_TARGETS, SUBJECT_NAMES, type SearchTarget } from './search-targets.ts';
import { firstSeedFails } from './node-faults.ts';
import { topicEvents } from './topic-events.ts';
import { minorityFaults } from './minority-faults.ts';
import { newcomers, START_MS as NEWCOMERS_START_MS } from './newcomers.ts';
import { Choices, ScenarioChoices, type FaultGenerator } from '../../basics/scenario-choices.ts';

export const FAULT_SETS = ['all', 'half-broken', 'cache', 'bursts', 'outages', 'aged'] as const;
export type FaultSet = (typeof FAULT_SETS)[number];

export interface RandomScenarioOptions extends OverloadOptions {
  /** Name of a design in `SEARCH_TARGETS`. */
  readonly design: string;
  /** Name of the running program. */
  readonly build: string;
  /** Default: random, 2 … 40, favouring small clusters. */
  readonly nodes?: number;
  /**
   * `half-broken`: in a cluster of three or more, only a minority has faults, and it must not harm
   * the rest.
   * `cache`: short runs of nodes that use only a cache, with all kinds of faults.
   * `bursts`: many of 36 to 170 members change at once, and must converge within seconds.
   * `outages`: many of 36 to 72 members are lost at once, and more faults follow.
   * `aged`: like `all`, in a cluster that remembers thousands of departed members.
   * Default: `all`, in which some scenarios have a broken minority, and some a cache.
   */
  readonly faults?: FaultSet;
}

export function randomScenario(options: RandomScenarioOptions): Scenario {
  const target = targetOf(options.design);
  if (options.faults === 'aged')
    return aged(randomScenario({ ...options, faults: 'all', hasOverloads: false }));
  if (options.faults === 'cache') return cacheScenario(options, target);
  if (options.faults === 'bursts' || options.faults === 'outages')
    return fleetScenario(options, target);
  if (hasBrokenMinority(options)) return minorityScenario(options, target);
  if (hasNewcomers(options)) return newcomerScenario(options, target);
  return generalScenario(options, target);
}

function generalScenario(options: RandomScenarioOptions, target: SearchTarget): Scenario {
  const { seed, design, build } = options;
  const random = new Xoshiro128(seed, 'search');
  const nodes = options.nodes ?? size(random);
  const isFounded = random.float() < SEED_REPLACED;
  const seeds = isFounded ? 1 : Math.min(nodes, 1 + random.below(3));
  const isSparse = nodes >= seeds + SPARSE_MIN && random.float() < SPARSE;
  const network = randomNetwork(random);
  const length = isSparse ? LENGTHS - random.below(2) : 1 + random.below(LENGTHS);
  const untilMs = FROM_MS + length * LENGTH_MS;
  // From a separate stream, so that the rest of a seed stays nearly the same.
  const security = new Xoshiro128(seed, 'security').below(2) === 0;
  const isClockCorrected =
    target.hasFeatures && !isFounded && new Xoshiro128(seed, 'clock').float() < CLOCK_CORRECTED;
  const calmMs = isFounded ? SEED_REPLACED_MS : isClockCorrected ? LAST_WRITES_MS : 0;
  const choices = new ScenarioChoices(random, {
    nodes,
    seeds,
    network,
    fromMs: FROM_MS,
    untilMs: untilMs - calmMs,
    isSeedReplaced: isFounded,
    hasFewFaults: isSparse,
    zones: design === 'hearsay' ? zoneCount(new Xoshiro128(seed, 'zones')) : undefined,
  });
  const kinds = kindsOf(target.faults);
  const count = isSparse ? random.below(FEW) : 1 + random.below(FAULTS_MAX);
  const faults = Array.from({ length: count }, () => choices.pick(kinds)(choices)).flat();
  for (const { share, generate } of target.rare) {
    if (choices.chance(share)) faults.push(...generate(choices));
  }
  if (isFounded) faults.push(...firstSeedFails(choices));
  if (isClockCorrected) faults.push(...correctedClock(choices));
  const config = target.config(choices);
  // Tombstones protect only against messages that are younger than they are.
  if (longestStarvationMs(faults) >= Number(config['tombstoneMs'])) delete config['tombstoneMs'];
  const names = choices.allNames;
  const place = { names, fromMs: FROM_MS, untilMs: isFounded ? untilMs : choices.untilMs, faults };
  const { asks, bandwidth, bounds, calls, events, writes } = programs(target, seed, place);
  const isChecked =
    target.hasFeatures && areClocksNear(faults) && [...faults, ...writes].some(isStateWrite);
  const { tombstoneMs: rememberedMs = DAY_MS } = config;
  const errorMs = clockErrorMs([...faults, ...writes], Number(rememberedMs));
  const data = { type: 'data', boundMs: BOUND_MS, rememberedMs, errorMs } as ScenarioCheck;
  const forged = design === 'hearsay' ? forgedData(seed, place) : [];
  if (forged.length > 0) config['identities'] = true;
  const hasStreams = config['streamProbe'] !== false;
  if (design === 'hearsay' && hasStreams && new Xoshiro128(seed, 'lost').float() < LOST_SHARE)
    config['lostAfterMs'] = LOST_AFTER_MS;
  const packets = design === 'hearsay' ? packetFaults(seed, place, hasStreams) : [];
  const allNodes = [...initialNodes(choices, nodes), ...choices.extraNodes];
  const scenario: Scenario = {
    version: 1,
    build,
    seed,
    design,
    config: { seeds: names.slice(0, seeds).map((_, i) => addressOf(i)), ...config, ...bounds },
    nodes: allNodes,
    network: { ...network, ...bandwidth },
    faults: [faults, writes, asks, events, forged, calls, packets, forgottenFlows(seed, place)]
      .flat()
      .sort((a, b) => a.atMs - b.atMs),
    untilMs: Math.max(LENGTH_MS_MIN, untilMs + BOUND_MS + AFTER_MS),
    checks: [...CHECKS, ...target.checks, ...(isChecked ? [data] : [])],
    security,
    wire: new Xoshiro128(seed, 'wire').float() < WIRE_SHARE,
  };
  return overloaded(options, scenario, overloadPlace(choices, faults));
}

/** Overloads may cover the start of the cluster, and any fault. */
function overloadPlace(choices: ScenarioChoices, faults: Scenario['faults']): OverloadPlace {
  return {
    names: choices.names,
    central: choices.names.filter((name) => !choices.mayMove(name)),
    span: [0, choices.untilMs],
    momentsMs: [0, ...faults.map(({ atMs }) => atMs)],
  };
}

function overloaded(options: RandomScenarioOptions, scenario: Scenario, place: OverloadPlace) {
  const overloads = options.design === 'hearsay' ? overloadsOf(options) : undefined;
  return overloads?.addTo(scenario, place) ?? scenario;
}

function targetOf(design: string): SearchTarget {
  if (Object.hasOwn(SEARCH_TARGETS, design)) return SEARCH_TARGETS[design]!;
  const known = SUBJECT_NAMES.join(', ');
  throw new UsageError(
    'BAD_OPTION',
    `design "${design}" can't be searched: choose one of ${known}`,
  );
}

function hasBrokenMinority({
  design,
  faults,
  nodes = Infinity,
  seed,
}: RandomScenarioOptions): boolean {
  const isPossible = design === 'hearsay' && nodes >= MINORITY_NODES_MIN;
  if (faults !== 'half-broken')
    return isPossible && new Xoshiro128(seed, 'kind').float() < BROKEN_MINORITY;
  if (isPossible) return true;
  const text = `half-broken requires the hearsay design and at least ${MINORITY_NODES_MIN} nodes`;
  throw new UsageError('BAD_OPTION', `faults: ${text}`);
}

/** A cluster with default options, in which a minority is half broken and nothing else happens. */
function minorityScenario(options: RandomScenarioOptions, target: SearchTarget): Scenario {
  const { seed, design, build } = options;
  const random = new Xoshiro128(seed, 'minority');
  const choices = new Choices(random);
  const count = options.nodes ?? Math.max(MINORITY_NODES_MIN, size(random));
  const names = Array.from({ length: count }, (_, i) => `n${i}`);
  const untilMs = LENGTH_MS_MIN - BOUND_MS - AFTER_MS;
  const { check, faults } = minorityFaults(choices, names, [FROM_MS, untilMs]);
  const zones = zoneCount(random);
  const scenario: Scenario = {
    version: 1,
    build,
    seed,
    design,
    config: { seeds: [addressOf(0)] },
    nodes: names.map((name, i) => ({
      name,
      address: addressOf(i),
      ...zoneConfig(zones === undefined ? undefined : `z${i % zones}`),
    })),
    network: randomNetwork(random),
    faults,
    untilMs: LENGTH_MS_MIN,
    checks: [check, ...CHECKS, ...target.checks],
  };
  return overloaded(options, scenario, {
    names: check.broken,
    central: check.broken,
    span: [FROM_MS, untilMs],
    momentsMs: faults.map(({ atMs }) => atMs),
    sparesOthers: true,
  });
}

function cacheScenario(options: RandomScenarioOptions, target: SearchTarget): Scenario {
  const { seed, design, build } = options;
  if (!target.hasFeatures)
    throw new UsageError('BAD_OPTION', 'faults: cache requires the hearsay design');
  const random = new Xoshiro128(seed, 'cache');
  const fleet = new Xoshiro128(seed, 'fleet');
  const isFleet = fleet.float() < CACHE_FLEETS;
  const nodes = options.nodes ?? (isFleet ? 9 + fleet.below(16) : 2 + random.below(4));
  const network = randomNetwork(random);
  const span = { fromMs: FROM_MS, untilMs: FROM_MS + CACHE_FAULTS_MS };
  const plain = { seeds: 1, isSeedReplaced: false, hasFewFaults: false };
  const choices = new ScenarioChoices(random, { nodes, network, ...span, ...plain });
  const kinds = Object.values(target.faults);
  const separating = ['partition', 'partition', 'pair-cut', 'one-way-cut', 'pause'];
  const faults = [
    ...target.faults[choices.pick(separating)]!(choices),
    ...Array.from({ length: random.below(4) }, () => choices.pick(kinds)(choices)).flat(),
    ...cacheDeploys(choices),
  ].filter(({ atMs }) => atMs >= 0 && atMs <= span.untilMs);
  const place = { names: choices.allNames, ...span, faults };
  const calls = cacheCalls(choices, place, nodes > CACHE_SAMPLE_SIZE + 1);
  return {
    version: 1,
    build,
    seed,
    design,
    config: { seeds: [addressOf(0)] },
    nodes: [...initialNodes(choices, nodes), ...choices.extraNodes],
    network,
    faults: [...faults, ...calls].sort((a, b) => a.atMs - b.atMs),
    untilMs: span.untilMs + CACHE_CALM_MS,
    checks: [{ type: 'invariants' }],
  };
}

function fleetScenario(options: RandomScenarioOptions, target: SearchTarget): Scenario {
  const { seed, design, build, faults, nodes } = options;
  if (design !== 'hearsay' || (nodes ?? Infinity) < BURST_NODES_MIN) {
    const text = `${faults} requires the hearsay design and at least ${BURST_NODES_MIN} nodes`;
    throw new UsageError('BAD_OPTION', `faults: ${text}`);
  }
  const { checks, ...rest } = faults === 'bursts' ? bursts(seed, nodes) : outages(seed, nodes);
  // These runs end before the usual time bounds, so they bring their own.
  const untimed = [...CHECKS, ...target.checks].filter(
    (check) =>
      !('boundMs' in check || 'graceMs' in check || checks.some(({ type }) => type === check.type)),
  );
  const all = [...checks, ...untimed];
  const scenario: Scenario = { version: 1, build, seed, design, ...rest, checks: all };
  return faults === 'bursts' ? scenario : overloaded(options, scenario, outagePlace(scenario));
}

function hasNewcomers({ design, nodes, seed }: RandomScenarioOptions): boolean {
  const isPossible = design === 'hearsay' && nodes === undefined;
  return isPossible && new Xoshiro128(seed, 'growth').float() < NEWCOMERS;
}

/** A cluster with default options and a map, which several nodes join at once. */
function newcomerScenario(options: RandomScenarioOptions, target: SearchTarget): Scenario {
  const { seed, design, build } = options;
  const random = new Xoshiro128(seed, 'search');
  const { faults, nodes } = newcomers(seed, Math.max(3, size(random)));
  const scenario: Scenario = {
    version: 1,
    build,
    seed,
    design,
    config: { seeds: [addressOf(0)] },
    nodes,
    faults,
    network: randomNetwork(random),
    untilMs: LENGTH_MS_MIN,
    checks: [...CHECKS, ...target.checks],
  };
  return overloaded(options, scenario, {
    names: nodes.map(({ name }) => name),
    central: ['n0'],
    span: [NEWCOMERS_START_MS - 1000, NEWCOMERS_START_MS + LENGTH_MS],
    momentsMs: [NEWCOMERS_START_MS],
  });
}

/**
 * Activity of programs. Each kind has a separate random stream, so that the rest stays the same.
 */
function programs(target: SearchTarget, seed: number, place: ProgramOptions) {
  if (!target.hasFeatures) return { writes: [], asks: [], events: [], calls: [] };
  const large = largeWrites(new Xoshiro128(seed, 'values'), place);
  return {
    writes: [...dataWrites(new Xoshiro128(seed, 'data'), place), ...large.faults],
    asks: queryAsks(new Xoshiro128(seed, 'queries'), place),
    events: topicEvents(new Xoshiro128(seed, 'topics'), place),
    calls: featureCalls(seed, place),
    bandwidth: large.bandwidth,
    bounds: large.config,
  };
}

/** The longest time for which a starved node queues its messages. */
function longestStarvationMs(faults: Scenario['faults']): number {
  return Math.max(0, ...episodesOf(faults, 'starvation').map(({ fromMs, toMs }) => toMs - fromMs));
}

/** All nodes start within a second, or one after the other. */
function initialNodes(choices: ScenarioChoices, nodes: number): ScenarioNode[] {
  const apartMs = choices.pick([0, 1, 30, 200]);
  return Array.from({ length: nodes }, (_, i) => ({
    name: `n${i}`,
    address: choices.initialAddress(`n${i}`),
    atMs: i * apartMs,
    zone: i % 3 === 0 ? 'far' : 'near',
    ...zoneConfig(choices.zoneOf(`n${i}`)),
  }));
}

function zoneCount(random: Xoshiro128): number | undefined {
  return random.float() < ZONED ? 2 + random.below(3) : undefined;
}

/** Nodes that start later have no zone, so mixed clusters are searched, too. */
function zoneConfig(zone: string | undefined): Pick<ScenarioNode, 'config'> {
  return zone === undefined ? {} : { config: { zones: true, tags: { zone } } };
}

/** Repeats faults that lead to rare branches, so that they are drawn more often. */
function kindsOf(generators: Readonly<Record<string, FaultGenerator>>): FaultGenerator[] {
  return Object.entries(generators).flatMap(([name, generator]) =>
    Array.from({ length: FAULT_WEIGHTS[name] ?? 1 }, () => generator),
  );
}

/** Mostly small clusters, because they run fast and show most bugs. */
function size(random: Xoshiro128): number {
  const most = [3, 5, 8, 12, 20, 40][random.below(6)]!;
  return 2 + random.below(most - 1);
}

function randomNetwork(random: Xoshiro128): NetworkModel {
  const loss = [0, 0, 0.01, 0.05][random.below(4)]!;
  const latencies: LatencyModel[] = [
    { type: 'constant', ms: 1 + random.below(20) },
    { type: 'uniform', minMs: 0, maxMs: 1 + random.below(100) },
    { type: 'lognormal', medianMs: 1 + random.below(30), sigma: 0.5 },
  ];
  return { latency: latencies[random.below(latencies.length)]!, loss };
}

/** Long enough to see that the result is stable. */
const AFTER_MS = 60_000;
const CHECKS: readonly ScenarioCheck[] = [
  { type: 'completeness', boundMs: BOUND_MS },
  { type: 'accuracy', graceMs: BOUND_MS },
  { type: 'no-resurrection' },
  { type: 'invariants' },
  { type: 'no-ghosts' },
];

/** Fraction of scenarios in which only a minority has faults. */
const BROKEN_MINORITY = 0.1;
const MINORITY_NODES_MIN = 3;
/** Fraction of scenarios in which several nodes join at once, without other faults. */
const NEWCOMERS = 0.03;
/** Fraction of cache scenarios with 9 to 24 nodes, which relay ages. They take most of the time. */
const CACHE_FLEETS = 0.2;
/** Fraction of scenarios with the option `zones`. */
const ZONED = 0.25;
/** Fraction of scenarios in which the only seed is replaced at the end. */
const SEED_REPLACED = 0.2;
/** Fraction of scenarios in which a wrong clock is set right, without a replaced seed. */
const CLOCK_CORRECTED = 0.4;
/** Enough time for members to correct the clock of the new seed, before other nodes start. */
const SEED_REPLACED_MS = 30_000;
/** Default time for which tombstones are kept. */
const DAY_MS = 86_400_000;
/** By then the first members know each other. */
const FROM_MS = 10_000;
/** Chosen so that 2,000 seeds reach each fault and each mark at least a hundred times. */
const FAULT_WEIGHTS: Readonly<Record<string, number>> = {
  book: 2,
  'crash-loop': 5,
  duplication: 3,
  firewall: 4,
  'mass-restart': 10,
  move: 2,
  namesake: 3,
  pause: 3,
  'power-off': 3,
  reordering: 4,
  'tcp-port': 2,
};
/** Faults last one to four minutes. */
const LENGTH_MS = 60_000;
const LENGTHS = 4;
/** Long enough for a member to be declared dead, and to return. */
const CACHE_FAULTS_MS = 30_000;
/** Five minutes, so that rare timers such as the deletion of tombstones run several times. */
const LENGTH_MS_MIN = 300_000;
const FAULTS_MAX = 16;
/**
 * Fraction of scenarios with few faults. With many, no node is certainly in contact with others.
 */
const SPARSE = 0.2;
/** Minimum number of nodes besides the seeds, which then have no faults. */
const SPARSE_MIN = 2;
const FEW = 3;
/** Share of the scenarios whose messages are encoded, which also checks the lifetime of routes. */
const WIRE_SHARE = 0.5;
/** Share of the scenarios that turn `lostAfterMs` on. */
const LOST_SHARE = 0.25;
const LOST_AFTER_MS = 2000;
