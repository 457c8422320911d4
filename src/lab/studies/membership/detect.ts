/** Time until a crash is detected, its cost, and false alarms during the run. */
import { UsageError, Xoshiro128 } from '../../../core/index.ts';
import type { LatencyModel } from '../../../core/network/latency.ts';
import { milliseconds } from '../../basics/statistics.ts';
import type { Tuning } from '../../designs/adapter.ts';
import { FalseAlarms, type FalseAlarmCounts } from '../../measures/false-alarms.ts';
import { DetectionTimes } from '../../measures/detection-times.ts';
import { openTrial, type DesignName, type Trial } from '../../designs/trial.ts';

export interface DetectOptions {
  readonly design: DesignName;
  readonly nodes: number;
  /** Number of nodes that crash, each within one interval after 30 s. At least one must survive. */
  readonly crash: number;
  /**
   * Switches the machines off. By default only the processes end, and the machines refuse
   * connections. Default false.
   */
  readonly powerOff?: boolean;
  /** Fraction of packets lost, 0 … 1. */
  readonly loss: number;
  /** One-way latency; default 1 to 20 ms. */
  readonly latency?: LatencyModel | undefined;
  /** CPU quota of each node, as a share of a core. Default: computing is free. */
  readonly cpu?: number | undefined;
  readonly seed: number;
  /** @internal */
  readonly tuning?: Tuning;
  /** Time before the crash. Default: 30 s. */
  readonly beforeMs?: number;
  /** Time to keep observing after all know of it. Default: 30 s. */
  readonly afterMs?: number;
  /** Time limit, counted from the last crash. Default: two minutes. */
  readonly untilMs?: number | undefined;
  /** @internal Creates the cluster. Default: `openTrial`. */
  readonly open?: typeof openTrial;
}

/**
 * Times are milliseconds after the crash, the longest over all crashes; null if it did not happen.
 */
export interface DetectResult extends FalseAlarmCounts {
  readonly design: DesignName;
  readonly nodes: number;
  readonly crash: number;
  readonly loss: number;
  readonly cpu?: number;
  readonly seed: number;
  readonly firstSuspectedMs: number | null;
  readonly firstDeadMs: number | null;
  /** Time until every survivor lists the node as dead. */
  readonly allDeadMs: number | null;
  /** Rate during the time before the crash. */
  readonly messagesPerNodePerSecond: number;
  readonly bytesPerNodePerSecond: number;
  /** Only with `cpu`. */
  readonly cpuMsPerNodePerSecond?: number;
  readonly events: number;
  readonly traceHash: string;
  /** Simulated time of the whole run. False suspicions and deaths are counted over all of it. */
  readonly observedMs: number;
  /** False if a survivor still didn't list a crashed node as dead at the time limit. */
  readonly finished: boolean;
  /** The counts, divided by the hours that all nodes together were running. */
  readonly falseSuspicionsPerNodeHour: number;
  readonly falseDeathsPerNodeHour: number;
}

export const CRASH_MS = 30_000;
/** The protocol period of one design and the heartbeat interval of the other. */
const INTERVAL_MS = 1000;
/** Time to continue after all know the crash, because a dead member might still return. */
const AFTER_MS = 30_000;
/** Default time limit, from the last crash to the end of the run. */
export const WAIT_MS = 120_000;
const HOUR_MS = 3_600_000;

export function detect(options: DetectOptions): DetectResult {
  const { design, nodes, cpu, crash, latency, loss, seed, tuning = {} } = options;
  const { beforeMs = CRASH_MS, afterMs = AFTER_MS, untilMs = WAIT_MS, open = openTrial } = options;
  if (!(crash >= 0 && crash < nodes)) {
    throw new UsageError(
      'BAD_OPTION',
      `crash: expected 0 to ${nodes - 1} of ${nodes} nodes, not ${crash}`,
    );
  }
  if (!(untilMs > 0 && untilMs < Infinity))
    throw new UsageError('BAD_OPTION', `untilMs: expected a positive duration, not ${untilMs}`);
  const trial = open({ design, nodes, loss, latency, cpu, seed, start: 'converged', tuning });
  const startCpuMs = trial.cpuMs ?? 0;
  const alarms = new FalseAlarms(trial);
  const crashes = planCrashes(trial, alarms, options);
  const endMs = Math.max(beforeMs, ...crashes.map(({ atMs }) => atMs)) + untilMs;
  trial.runUntil(beforeMs);
  const rates = ratesOf(trial, startCpuMs);
  const known = (): boolean => crashes.every(({ times }) => times.allDeadMs !== null);
  if (crash > 0 && trial.runUntil(known, endMs - beforeMs)) {
    trial.runUntil(Math.min(trial.elapsedMs + afterMs, endMs));
    // Late gossip can revive a member that was falsely declared dead before it crashed.
    if (!known()) trial.runUntil(known, endMs - trial.elapsedMs);
  } else {
    trial.runUntil(endMs);
  }
  const { counts } = alarms;
  const downMs = crashes.reduce((sum, { atMs }) => sum + trial.elapsedMs - atMs, 0);
  const nodeHours = (nodes * trial.elapsedMs - downMs) / HOUR_MS;
  return {
    design,
    nodes,
    crash,
    loss,
    ...(cpu !== undefined && { cpu }),
    seed,
    firstSuspectedMs: worst(crashes.map(({ times }) => times.firstSuspectedMs)),
    firstDeadMs: worst(crashes.map(({ times }) => times.firstDeadMs)),
    allDeadMs: worst(crashes.map(({ times }) => times.allDeadMs)),
    ...counts,
    ...rates,
    events: trial.counters.events,
    traceHash: trial.traceHash,
    observedMs: milliseconds(trial.elapsedMs),
    finished: known(),
    falseSuspicionsPerNodeHour: counts.falseSuspicions / nodeHours,
    falseDeathsPerNodeHour: counts.falseDeaths / nodeHours,
  };
}

/** Schedules crashes of random nodes at random times. */
function planCrashes(
  trial: Trial,
  alarms: FalseAlarms,
  options: DetectOptions,
): { readonly atMs: number; readonly times: DetectionTimes }[] {
  const random = new Xoshiro128(options.seed, 'crashes');
  const survivors = new Set(Array.from({ length: trial.size }, (_, node) => node));
  return Array.from({ length: options.crash }, () => {
    const victim = [...survivors][random.below(survivors.size)]!;
    survivors.delete(victim);
    const times = new DetectionTimes(trial, victim, survivors);
    const atMs = (options.beforeMs ?? CRASH_MS) + random.float() * INTERVAL_MS;
    trial.at(atMs, () => {
      alarms.exclude(victim);
      times.handleStop();
      trial.apply({ type: options.powerOff ? 'power-off' : 'crash', node: trial.nameOf(victim) });
    });
    return { atMs, times };
  });
}

function ratesOf(
  trial: Trial,
  startCpuMs: number,
): Pick<DetectResult, `${'messages' | 'bytes' | 'cpuMs'}PerNodePerSecond`> {
  const { cpuMs } = trial;
  const { packets, streamMessages, bytes } = trial.counters;
  const nodeSeconds = (trial.size * trial.elapsedMs) / 1000;
  return {
    messagesPerNodePerSecond: (packets + streamMessages) / nodeSeconds,
    bytesPerNodePerSecond: bytes / nodeSeconds,
    ...(cpuMs !== undefined && { cpuMsPerNodePerSecond: (cpuMs - startCpuMs) / nodeSeconds }),
  };
}

/** The largest value, or null if one is missing. */
function worst(times: readonly (number | null)[]): number | null {
  let largest: number | null = null;
  for (const time of times) {
    if (time === null) return null;
    largest = Math.max(largest ?? 0, time);
  }
  return largest;
}
