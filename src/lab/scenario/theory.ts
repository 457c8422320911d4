/**
 * Expected measures of a scenario, by published formulas. They assume a calm network and at most
 * one crash. For any other scenario there are none, because a wrong expectation would mislead.
 */
import { ln, log10 } from '../../core/index.ts';
import { hearsayConfig } from '../../membership/contract/config.ts';
import { STREAM_AFTER } from '../../membership/swim/ping-request-handler.ts';
import { heartbeatConfig, type HeartbeatConfig } from '../../systems/heartbeat/config.ts';
import type { NetworkModel } from '../../core/network/network.ts';
import { drawScenario } from '../../sim/scenario/draw-scenario.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { deviation, mean } from '../basics/statistics.ts';

/** Expected range of the mean over many runs. */
export interface Expectation {
  readonly low: number;
  readonly high: number;
  /** Standard deviation of a single run. */
  readonly deviation: number;
  readonly formula: Formula;
}

/**
 * - `ping-ack`: one ping and one ack per node per probe interval (SWIM, Das et al. 2002).
 * - `first-probe`: one interval until a node probes the member, and one until the probe fails (also
 *   SWIM). A watcher probes a crashed process immediately, and is refused.
 * - `suspicion`: after that, the suspicion timeout (Lifeguard, Dadgar et al. 2017).
 * - `flooding`: hops in a random graph with 6 to 8 links. ln n / ln 7 if all links are equally
 *   fast, up to 1.25 ln n if they vary widely (Bhamidi, van der Hofstad, Hooghiemstra 2010).
 * - `heartbeat`: the timeout after the last heartbeat, which is up to one interval older than the
 *   crash and needs time to spread (van Renesse et al. 1998).
 * - `push`: the seed soon knows every node. Its list then spreads like a rumor in unsynchronized
 *   rounds: 2 ln n / fanout rounds (Janson 1999).
 * - `push-pull`: the seed also replies, so two rounds are enough.
 */
export type Formula =
  | 'ping-ack'
  | 'flooding'
  | 'first-probe'
  | 'suspicion'
  | 'heartbeat'
  | 'push'
  | 'push-pull';

/** Keyed by measure name. */
export type Expectations = Readonly<Record<string, Expectation>>;

type Crash = Extract<ScenarioFault, { readonly type: 'crash' | 'power-off' }>;

export function expectedMeasures(given: Scenario): Expectations {
  const scenario = drawScenario(given);
  const { design, faults, network, nodes, untilMs } = scenario;
  if (typeof nodes !== 'number' || nodes < NODES_MIN || !isCalm(network)) return {};
  if (scenario.cpu !== undefined) return {}; // The formulas assume that computing is free.
  const disturbances = faults.filter(
    (fault) => fault.type !== 'command' || MEMBERSHIP_COMMANDS.has(fault.command),
  );
  const [first, ...others] = disturbances;
  if ((first?.atMs ?? untilMs) < SETTLED_MS) return {};
  const isCrash = first?.type === 'crash' || first?.type === 'power-off';
  const crash = isCrash && others.length === 0 ? first : undefined;
  let expected: Expectations = {};
  if (design === 'heartbeat') expected = expectedOfHeartbeat(scenario, nodes, crash);
  if (design === 'hearsay') {
    expected = expectedOfHearsay(scenario, nodes, first === undefined ? 'no-fault' : crash);
  }
  const isInTime = ([, { high }]: [string, Expectation]) =>
    crash === undefined || crash.atMs + high <= untilMs;
  return Object.fromEntries(Object.entries(expected).filter(isInTime));
}

/** True if the mean is more than three standard errors outside the expected range. */
export function isUnexpected(expected: Expectation, values: ArrayLike<number>): boolean {
  if (values.length < VALUES_MIN) return false;
  // The sample alone is too regular if it has none of the rare long times.
  const spread = Math.max(deviation(values), expected.deviation);
  const margin = (3 * spread) / Math.sqrt(values.length);
  return mean(values) + margin < expected.low || mean(values) - margin > expected.high;
}

function expectedOfHearsay(
  { config, faults, untilMs }: Scenario,
  nodes: number,
  crash: Crash | 'no-fault' | undefined,
): Expectations {
  if (crash === undefined) return {};
  const options = hearsayConfig({ ...config, name: 'n0' });
  const { probeIntervalMs: intervalMs, probeTimeoutMs } = options;
  if (crash === 'no-fault') {
    const perSecond = 2000 / intervalMs;
    const commands = faults.filter((fault) => fault.type === 'command');
    const hasEvents = commands.some(({ command }) => command.startsWith('publish'));
    // A ping opens each channel: on each link of events, and from a caller to each other node.
    const channels = (hasEvents ? LINKS_MAX : 0) + new Set(commands.map(({ node }) => node)).size;
    const probesPerNodePerSecond: Expectation = {
      low: perSecond * (1 - (2 * intervalMs) / untilMs), // Each node starts at a random phase.
      high: perSecond * 1.01 + ((2 + channels) * 1000) / untilMs, // A join needs two more acks.
      deviation: perSecond / 100,
      formula: 'ping-ack',
    };
    const hasGraph = hasEvents && nodes >= GRAPH_NODES_MIN;
    return { ...(hasGraph && { eventHopsPerNode: expectedHops(nodes) }), probesPerNodePerSecond };
  }
  const isRefused = crash.type === 'crash' && options.refusal && options.streamProbe;
  const firstProbeMs = (intervalMs * (nodes - 1)) / nodes;
  const helpersWaitMs = probeTimeoutMs * STREAM_AFTER;
  const detected: Expectation = {
    low: isRefused ? helpersWaitMs : firstProbeMs + intervalMs,
    high: isRefused ? helpersWaitMs + WATCH_HOPS * LATENCY_MS_MAX : 2 * intervalMs + LATENCY_MS_MAX,
    // The time until the first probe has an exponential distribution.
    deviation: isRefused ? LATENCY_MS_MAX : intervalMs,
    formula: 'first-probe',
  };
  const minMs = options.suspicionAlpha * Math.max(1, log10(nodes - 1)) * intervalMs;
  const maxMs = minMs * (options.dynamicSuspicion ? options.suspicionBeta : 1);
  const spreadMs = (2 * ln(nodes) + 2) * options.gossipIntervalMs;
  const known: Expectation = {
    low: detected.low + (isRefused ? 0 : minMs),
    high: detected.high + maxMs + spreadMs,
    deviation: intervalMs,
    formula: 'suspicion',
  };
  const endsByTimeout = options.accusers === 1 && (isRefused || options.lostAfterMs === 0);
  return { crashDetectedMs: detected, ...(endsByTimeout && { crashKnown100Ms: known }) };
}

function expectedHops(nodes: number): Expectation {
  const low = ln(nodes) / ln(7);
  return { low, high: 1.25 * ln(nodes), deviation: 0.5, formula: 'flooding' };
}

function expectedOfHeartbeat(
  { config }: Scenario,
  nodes: number,
  crash: Crash | undefined,
): Expectations {
  const options = heartbeatConfig({ ...config, name: 'n0' });
  const start = expectedStart(options, nodes);
  if (crash === undefined) return { startKnown100Ms: start };
  const { cleanupTimeoutMs, failureTimeoutMs, heartbeatIntervalMs } = options;
  const after = (timeoutMs: number): Expectation => ({
    low: timeoutMs - heartbeatIntervalMs,
    high: timeoutMs + start.high,
    deviation: heartbeatIntervalMs / 2,
    formula: 'heartbeat',
  });
  return {
    startKnown100Ms: start,
    crashDetectedMs: after(failureTimeoutMs),
    crashKnown100Ms: after(cleanupTimeoutMs),
  };
}

/** Time until all nodes know all, if they start at random phases and know only the first node. */
function expectedStart(
  { fanout, gossipIntervalMs, mode }: HeartbeatConfig,
  nodes: number,
): Expectation {
  const isPush = mode === 'push';
  const rounds = isPush ? (2 * ln(nodes)) / fanout : 0;
  const [low, high] = isPush ? [0.8, 1.7] : [1.6, 2.5];
  return {
    low: (rounds + low) * gossipIntervalMs,
    high: (rounds + high) * gossipIntervalMs + LATENCY_MS_MAX,
    deviation: gossipIntervalMs / 2,
    formula: isPush ? 'push' : 'push-pull',
  };
}

/** True if messages arrive, and fast enough not to matter beside the intervals. */
function isCalm({
  latency,
  loss = 0,
  duplication = 0,
  reordering,
  bandwidth,
}: NetworkModel): boolean {
  if (loss > 0 || duplication > 0 || reordering !== undefined || bandwidth !== undefined) {
    return false;
  }
  if (latency.type === 'constant') return latency.ms <= LATENCY_MS_MAX;
  return latency.type === 'uniform' && latency.maxMs <= LATENCY_MS_MAX;
}

const MEMBERSHIP_COMMANDS: ReadonlySet<string> = new Set(['leave', 'evict', 'join']);
const NODES_MIN = 5;
const VALUES_MIN = 5;
/** In smaller clusters, each node has a link to each other. */
const GRAPH_NODES_MIN = 10;
/** Links of a node in that graph. */
const LINKS_MAX = 8;
const LATENCY_MS_MAX = 50;
/** The close, a refused dial, the request to a helper, its refused dial, and its nack. */
const WATCH_HOPS = 7;
/** All nodes have started and know each other. */
const SETTLED_MS = 10_000;
