/** Time until every node knows every other, if all start at once and know only seeds. */
import { isLive, UsageError } from '../../../core/index.ts';
import type { LatencyModel } from '../../../core/network/latency.ts';
import {
  HEARTBEAT_DEFAULTS,
  type HeartbeatConfig,
  type HeartbeatMode,
} from '../../../systems/heartbeat/config.ts';
import { checkFailed } from '../../basics/parameter.ts';
import { milliseconds } from '../../basics/statistics.ts';
import { nodesBetween } from '../../designs/list-agreement.ts';
import { openTrial, type DesignName, type Trial } from '../../designs/trial.ts';
import { convergeRounds, ROUNDS_MAX, type ConvergeRoundsOptions } from './converge-rounds.ts';
import { dependsOnLatency, outrunsTimeouts } from './model-range.ts';
import type { Tuning } from '../../designs/adapter.ts';

export interface ConvergeOptions {
  readonly design: DesignName;
  /** Only for the heartbeat design; default push-pull. */
  readonly mode?: HeartbeatMode | undefined;
  readonly nodes: number;
  readonly fanout: number;
  /** Fraction of packets lost, 0 … 1. */
  readonly loss: number;
  readonly seed: number;
  /** Number of random peers each node starts with. Default: all know the first node. */
  readonly peers?: number | undefined;
  /** Fraction of the nodes that lose power 500 ms after the start. The others must converge. */
  readonly failed?: number | undefined;
  /** One-way latency. Default: 1 to 20 ms. */
  readonly latency?: LatencyModel | undefined;
  /** CPU quota of each node, as a share of a core. Default: computing is free. */
  readonly cpu?: number | undefined;
  /** Time limit. Default: 240 rounds of the heartbeat design, which is two minutes. */
  readonly untilMs?: number | undefined;
  /** Intervals and timeouts of the heartbeat design. */
  readonly heartbeat?: Partial<HeartbeatConfig>;
  /** @internal Options of any design. */
  readonly tuning?: Tuning;
  /** @internal Creates the cluster. Default: `openTrial`. */
  readonly open?: typeof openTrial;
}

/** A field is null if the event it measures didn't happen. */
export interface ConvergeResult {
  readonly design: DesignName;
  readonly mode: HeartbeatMode | null;
  readonly nodes: number;
  readonly fanout: number;
  readonly loss: number;
  readonly seed: number;
  /** True if every member list was complete within the time limit. */
  readonly converged: boolean;
  /** Rounds until the last list was complete. A round counts as soon as one node has begun it. */
  readonly rounds: number | null;
  readonly timeMs: number | null;
  readonly messagesPerNode: number;
  readonly bytesPerNode: number;
  /** Only with `cpu`. */
  readonly cpuMsPerNode?: number;
  readonly events: number;
  readonly traceHash: string;
  /** Simulated time that the run covered: `timeMs`, or the time limit. */
  readonly observedMs: number;
}

/** Envelope and header of a heartbeat message, and one of its entries with a short name. */
const MESSAGE_BYTES = 28;
const ENTRY_BYTES = 38;
/** One round of the heartbeat design, so that others have heard of the nodes that fail. */
export const FAILURE_MS = 500;

export function converge(options: ConvergeOptions): ConvergeResult {
  const { design, nodes, fanout, loss, seed, peers, heartbeat = {}, open = openTrial } = options;
  if (design !== 'heartbeat' && options.mode !== undefined) {
    throw new UsageError('BAD_OPTION', 'mode: only the heartbeat design has modes');
  }
  const mode = design === 'heartbeat' ? (options.mode ?? 'push-pull') : null;
  const tuning = { fanout, mode: mode ?? undefined, heartbeat, ...options.tuning };
  // The first handshake with an address could take longer than the gossip, because it waits twice
  // as long after each loss. The flagship joins by TCP instead.
  const start = design === 'heartbeat' ? 'introduced' : 'seeded';
  const { cpu, latency } = options;
  const trial = open({ design, nodes, loss, seed, start, tuning, peers, latency, cpu });
  const intervalMs = heartbeat.gossipIntervalMs ?? HEARTBEAT_DEFAULTS.gossipIntervalMs;
  const waitMs = options.untilMs ?? ROUNDS_MAX * intervalMs;
  const down = checkFailed(nodes, options.failed);
  const converged =
    down > 0 ? untilSurvivorsMeet(trial, nodes - down, waitMs) : untilComplete(trial, waitMs);
  return {
    design,
    mode,
    nodes,
    fanout,
    loss,
    seed,
    converged,
    rounds: converged ? begunRounds(trial) : null,
    timeMs: converged ? milliseconds(trial.elapsedMs) : null,
    ...trafficOf(trial, nodes),
    observedMs: milliseconds(trial.elapsedMs),
  };
}

export function trafficOf(
  { counters, cpuMs, traceHash }: Pick<Trial, 'counters' | 'cpuMs' | 'traceHash'>,
  nodes: number,
): Pick<
  ConvergeResult,
  'messagesPerNode' | 'bytesPerNode' | 'cpuMsPerNode' | 'events' | 'traceHash'
> {
  return {
    messagesPerNode: (counters.packets + counters.streamMessages) / nodes,
    bytesPerNode: counters.bytes / nodes,
    ...(cpuMs !== undefined && { cpuMsPerNode: cpuMs / nodes }),
    events: counters.events,
    traceHash,
  };
}

/** The model claims nothing outside the range in which it agrees with the protocol. */
type Reservations = {
  /** True if the run ended undecided, when the protocol could first have dropped a live member. */
  readonly couldTimeOut: boolean;
  /** True if latency, which the model ignores, can add many rounds. */
  readonly isLowerBound: boolean;
};

/** Estimates the same for the heartbeat design with a model of its rounds, much faster. */
export function estimateConverge(
  options: Omit<ConvergeRoundsOptions, 'roundsMax'> & {
    readonly peers?: number | undefined;
    readonly intervalMs?: number;
    readonly untilMs?: number | undefined;
  },
  times?: Pick<HeartbeatConfig, 'heartbeatIntervalMs' | 'cleanupTimeoutMs'>,
): ConvergeResult & Reservations {
  const { mode, nodes, fanout, loss, peers = null, seed } = options;
  const { intervalMs = HEARTBEAT_DEFAULTS.gossipIntervalMs } = options;
  const { untilMs: limitMs = ROUNDS_MAX * intervalMs } = options;
  // By default, the timeouts last as many rounds as they do at the default interval.
  const scale = times ? 1 : intervalMs / HEARTBEAT_DEFAULTS.gossipIntervalMs;
  const { cleanupTimeoutMs, heartbeatIntervalMs } = times ?? HEARTBEAT_DEFAULTS;
  const silentRounds = (scale * (cleanupTimeoutMs - heartbeatIntervalMs)) / intervalMs;
  const untilMs = outrunsTimeouts(options, silentRounds)
    ? limitMs
    : Math.min(limitMs, scale * cleanupTimeoutMs);
  const run = convergeRounds({ ...options, roundsMax: untilMs / intervalMs });
  const timeMs = milliseconds(run.time * intervalMs);
  return {
    design: 'heartbeat',
    mode,
    nodes,
    fanout,
    loss,
    seed,
    converged: run.converged,
    rounds: run.converged ? run.rounds : null,
    timeMs: run.converged ? timeMs : null,
    messagesPerNode: run.messages / nodes,
    bytesPerNode: (run.messages * MESSAGE_BYTES + run.entries * ENTRY_BYTES) / nodes,
    events: run.messages,
    traceHash: run.traceHash,
    observedMs: run.converged ? timeMs : untilMs,
    couldTimeOut: !run.converged && untilMs < limitMs,
    isLowerBound: dependsOnLatency({ intervalMs, mode, peers }),
  };
}

/** Runs until every member list is complete. */
function untilComplete(trial: Trial, waitMs: number): boolean {
  const incomplete = new Set<number>();
  const check = (viewer: number): void => {
    if (trial.live(viewer) === trial.size) incomplete.delete(viewer);
    else incomplete.add(viewer);
  };
  for (let node = 0; node < trial.size; node++) check(node);
  trial.watch(check);
  return trial.runUntil(() => incomplete.size === 0, waitMs);
}

/** Powers off all nodes but the first `survivors`, and runs until those list each other. */
function untilSurvivorsMeet(trial: Trial, survivors: number, waitMs: number): boolean {
  for (let node = survivors; node < trial.size; node++)
    trial.at(FAILURE_MS, () => trial.apply({ type: 'power-off', node: trial.nameOf(node) }));
  const isComplete = (viewer: number): boolean =>
    [...trial.members(viewer)].filter(
      ({ name, status }) => isLive(status) && trial.nodeOf(name) < survivors,
    ).length === survivors;
  const nodes = nodesBetween(0, survivors);
  // Reading a list is slow, so only a change at one incomplete node leads to another check.
  let awaited = nodes.find((node) => !isComplete(node));
  trial.watch((viewer) => {
    if (viewer === awaited && isComplete(viewer)) awaited = nodes.find((node) => !isComplete(node));
  });
  return trial.runUntil(() => awaited === undefined, waitMs);
}

/** A join over TCP can end before any timer fires. It still takes a part of the first round. */
function begunRounds(trial: Trial): number {
  const rounds = Array.from({ length: trial.size }, (_, node) => trial.rounds(node));
  return rounds.reduce((a, b) => Math.max(a, b), trial.elapsedMs > 0 ? 1 : 0);
}
