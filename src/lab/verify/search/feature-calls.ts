/**
 * Messages, large queries, jobs, locks, rings, services, aggregates and caches in some scenarios.
 * Calls come at random times, close to faults, and after the last calm, when they must succeed.
 * Each feature has a separate random stream, so that the rest of a seed stays the same.
 */
import { Xoshiro128 } from '../../../core/index.ts';
import { LARGE_BYTES_MAX, QUERY_BYTES_MAX } from '../../../features/queries/messages.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { CALM_MS } from '../../designs/hearsay/audits/call-log.ts';
import { cacheCalls } from './cache-calls.ts';
import type { ProgramOptions } from './data-writes.ts';
import { Choices } from '../../basics/scenario-choices.ts';

export function featureCalls(seed: number, options: ProgramOptions): ScenarioFault[] {
  const features = { sends, jobs, rings, locks, asks, offers, gauges, caches };
  return Object.entries(features).flatMap(([stream, generate]) => {
    const choices = new Choices(new Xoshiro128(seed, stream));
    return choices.chance(SHARE) ? generate(choices, options) : [];
  });
}

/** Messages between few nodes, so that they share channels. A node may send to itself. */
function sends(choices: Choices, options: ProgramOptions): ScenarioFault[] {
  const { fromMs, names, untilMs } = options;
  const nodes = choices.pickSome(names, choices.between(2, SENDERS_MAX));
  const send = (atMs: number, timeoutMs: number, pair: readonly string[]): ScenarioFault => {
    const [node = '', to = node] = choices.pickSome(pair, 2);
    const [countMax, bytesMax] = choices.pick(BURSTS);
    const bytes = choices.chance(0.2) ? bytesMax : choices.between(0, bytesMax);
    const argument = `${to}=${choices.between(1, countMax)}*${bytes}@${timeoutMs}`;
    return { atMs, type: 'command', node, command: 'send', argument };
  };
  const anyPair = (): string[] => choices.pickSome(nodes, choices.chance(0.1) ? 1 : 2);
  const timeoutMs = (): number => choices.between(1, choices.pick(TIMEOUTS_MS));
  const faults = repeat(choices.between(1, SENDS_MAX), () =>
    send(choices.between(fromMs, untilMs), timeoutMs(), anyPair()),
  );
  for (const fault of faultsOf(choices, options, nodes)) {
    const pair = [...new Set([nodeOf(fault) ?? choices.pick(nodes), ...anyPair()])].slice(0, 2);
    const spanMs = choices.pick(NEAR_MS);
    const nearMs = (): number => within(options, fault.atMs + choices.between(-spanMs, spanMs));
    faults.push(...repeat(choices.between(1, 4), () => send(nearMs(), timeoutMs(), pair)));
  }
  const last = repeat(3, () => send(calmTime(choices, options), CALM_TIMEOUT_MS, anyPair()));
  return [...faults, ...last];
}

/** Jobs with several callers: early, in time, and late enough for voters to restart in between. */
function jobs(choices: Choices, options: ProgramOptions): ScenarioFault[] {
  const { names, untilMs } = options;
  const voters = choices.pickSome(names, choices.pick(VOTER_COUNTS));
  const disturbed = dueTimes(choices, options, voters);
  const times = [...disturbed, ...repeat(3, () => calmTime(choices, options))];
  const hasOtherList = choices.chance(OTHER_LIST);
  return times.flatMap((dueMs, job) =>
    repeat(choices.between(1, CALLERS_MAX), (): ScenarioFault => {
      const node = choices.pick(choices.chance(0.5) ? voters : names);
      const [leastMs, mostMs] = choices.pick(DELAYS_MS);
      const calledMs = dueMs + choices.between(leastMs, mostMs);
      const atMs = dueMs > untilMs ? Math.min(calledMs, dueMs) : within(options, calledMs);
      const list = hasOtherList && node === names[0] ? choices.pickSome(names, 3) : voters;
      const argument = `job${job}=${list.join()}@${dueMs}`;
      return { atMs, type: 'command', node, command: 'run-once', argument };
    }),
  );
}

/** Rivals for one lock and for jobs without voters, and at last a lock that one node wants. */
function locks(choices: Choices, options: ProgramOptions): ScenarioFault[] {
  const { fromMs, names } = options;
  const call = (atMs: number, command: string, argument: string): ScenarioFault => {
    return { atMs, type: 'command', node: choices.pick(names), command, argument };
  };
  const times = dueTimes(choices, options, names);
  const rivals = times.flatMap((dueMs, job) =>
    repeat(choices.between(1, CALLERS_MAX), () => {
      const atMs = within(options, dueMs + choices.below(choices.pick(NEAR_MS)));
      const holdMs = choices.below(choices.pick(HOLDS_MS));
      return [call(atMs, 'lock', `shared@${holdMs}`), call(atMs, 'job', `job${job}@${dueMs}`)];
    }).flat(),
  );
  const last = call(calmTime(choices, options), 'lock', 'last@0');
  const referee = { atMs: fromMs, type: 'command', node: names[0]!, command: 'referee' } as const;
  return [...(choices.chance(0.5) ? [referee] : []), ...rivals, last];
}

/** Some nodes open a ring of all members, or one that depends on a tag that commands change. */
function rings(choices: Choices, { fromMs, names }: ProgramOptions): ScenarioFault[] {
  const argument = choices.pick([
    'rooms',
    'rooms',
    'rooms*text',
    'rooms=zone:z0',
    'rooms=text:000',
  ]);
  return choices
    .pickSome(names, READERS_MAX)
    .map((node) => ({ atMs: fromMs, type: 'command', node, command: 'ring', argument }));
}

/** Queries whose payload and answers have any size, often one at a limit. */
function asks(choices: Choices, options: ProgramOptions): ScenarioFault[] {
  const nodes = choices.pickSome(options.names, 2);
  const bytes = (): number => {
    const [least, most] = choices.pick(QUERY_BYTES);
    return choices.between(least, most);
  };
  const ask = (atMs: number, deadlineMs: number): ScenarioFault => {
    const argument = `${bytes()},${bytes()}@${deadlineMs}`;
    return { atMs, type: 'command', node: choices.pick(nodes), command: 'ask', argument };
  };
  const count = Math.ceil(ANSWERS_MAX / options.names.length);
  const disturbed = choices
    .pickSome(timesOf(choices, options, options.names), count)
    .map((atMs) => ask(atMs, choices.between(1, choices.pick(TIMEOUTS_MS))));
  return [...disturbed, ask(calmTime(choices, options), CALM_TIMEOUT_MS)];
}

/** Instances of one service that come, change and go. */
function offers(choices: Choices, options: ProgramOptions): ScenarioFault[] {
  return changes(choices, options, 'offer', () => {
    const [port, state] = [choices.between(80, 81), choices.pick(OFFER_STATES)];
    return `web:${port}=${state}*${choices.below(3)}@${choices.below(3)}`;
  });
}

/** Mostly tenths, because their sum depends on the order of the additions. */
function gauges(choices: Choices, options: ProgramOptions): ScenarioFault[] {
  return changes(choices, options, 'gauge', () => {
    const value = choices.chance(0.8) ? choices.between(-99, 999) / 10 : choices.pick(['', 'many']);
    return `users=${value}`;
  });
}

function caches(choices: Choices, options: ProgramOptions): ScenarioFault[] {
  return options.names.length > CACHE_NODES_MAX ? [] : cacheCalls(choices, options);
}

/** Gives a command to some nodes at the start, and again from time to time. */
function changes(
  choices: Choices,
  options: ProgramOptions,
  command: string,
  draw: () => string,
): ScenarioFault[] {
  return choices.pickSome(options.names, READERS_MAX).flatMap((node) => {
    const later = choices.pickSome(timesOf(choices, options, [node]), choices.below(CHANGES_MAX));
    return [options.fromMs, ...later].map((atMs): ScenarioFault => ({
      atMs,
      type: 'command',
      node,
      command,
      argument: draw(),
    }));
  });
}

/** Some random times, and some that are close to the faults of these nodes. */
function timesOf(choices: Choices, options: ProgramOptions, nodes: readonly string[]): number[] {
  const near = faultsOf(choices, options, nodes).map(({ atMs }) => {
    const spanMs = choices.pick(NEAR_MS);
    return within(options, atMs + choices.between(-spanMs, spanMs));
  });
  return [...repeat(4, () => choices.between(options.fromMs, options.untilMs)), ...near];
}

/** Times for jobs: some random ones, and some shortly before the faults of these nodes. */
function dueTimes(choices: Choices, options: ProgramOptions, nodes: readonly string[]): number[] {
  return [
    ...repeat(choices.between(1, JOBS_MAX), () => choices.between(options.fromMs, options.untilMs)),
    ...faultsOf(choices, options, nodes).map(({ atMs }) =>
      within(options, atMs - choices.below(choices.pick(NEAR_MS))),
    ),
  ];
}

/** Draws some of the faults that affect these nodes or the whole network. */
function faultsOf(
  choices: Choices,
  { faults }: ProgramOptions,
  nodes: readonly string[],
): ScenarioFault[] {
  const affecting = faults.filter((fault) => {
    const node = nodeOf(fault);
    if (fault.type === 'command' && fault.command !== 'leave') return false;
    return node === undefined || nodes.includes(node);
  });
  return choices.pickSome(affecting, NEAR_FAULTS_MAX);
}

function nodeOf(fault: ScenarioFault): string | undefined {
  return 'node' in fault ? fault.node : undefined;
}

function within({ fromMs, untilMs }: ProgramOptions, atMs: number): number {
  return Math.min(untilMs, Math.max(fromMs, atMs));
}

/** A time at which all nodes have been without faults for long enough. */
function calmTime(choices: Choices, { untilMs }: ProgramOptions): number {
  return untilMs + CALM_MS + choices.between(EARLY_MS_MAX, 2 * EARLY_MS_MAX);
}

function repeat<T>(count: number, make: () => T): T[] {
  return Array.from({ length: count }, make);
}

/** Fraction of scenarios for each feature. */
const SHARE = 0.3;
const NEAR_FAULTS_MAX = 16;
/** Distances from a fault: within a round trip, within a transfer, within its detection. */
const NEAR_MS = [20, 300, 3000];

const SENDERS_MAX = 4;
const SENDS_MAX = 10;
/** Maximum number and size of messages: many in one stream message, up to many fragments each. */
const BURSTS = [
  [1, 100],
  [5, 100],
  [40, 100],
  [5, 5000],
  [20, 5000],
  [2, 65_000],
  [2, 130_000],
  [1, 2 ** 20],
] as const;
const TIMEOUTS_MS = [300, 5000, 60_000, 60_000];
/** Ends early enough for the audit to judge the message within the run. */
const CALM_TIMEOUT_MS = 44_000;

const VOTER_COUNTS = [1, 2, 3, 3, 3, 3, 4, 5, 5];
const JOBS_MAX = 6;
const CALLERS_MAX = 5;
const EARLY_MS_MAX = 2000;
/** Ranges of the time from the due time to a call. */
const DELAYS_MS = [
  [-EARLY_MS_MAX, 0],
  [0, 0],
  [0, 200],
  [0, 5000],
  [0, 40_000],
] as const;
/** Fraction of scenarios with jobs in which one node has other voters. */
const OTHER_LIST = 0.1;

/** Shorter than a tick, and longer than a lease. */
const HOLDS_MS = [100, 3000, 30_000];
/** Nodes with a ring, services or aggregates. Limits the time that their audits take. */
const READERS_MAX = 5;
/** In a larger cluster, the syncs of a cache would take most of the time of the search. */
const CACHE_NODES_MAX = 8;
const CHANGES_MAX = 8;
const OFFER_STATES = ['passes', 'passes', 'passes', 'fails', 'hangs', 'withdrawn'];

/** Ranges: one packet, its limit, any size, about the size that needs two parts, the largest. */
const QUERY_BYTES = [
  [0, QUERY_BYTES_MAX],
  [QUERY_BYTES_MAX, QUERY_BYTES_MAX + 1],
  [0, LARGE_BYTES_MAX],
  [60_000, 62_000],
  [LARGE_BYTES_MAX, LARGE_BYTES_MAX],
] as const;
/** Answers to all queries during the faults. Each costs the simulator up to 128 kB. */
const ANSWERS_MAX = 40;
