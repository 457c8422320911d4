/**
 * Holds back the messages of some nodes while their timers keep running, unlike in a paused
 * process. These nodes declare healthy nodes dead. Measures the effect on the healthy nodes
 * (Lifeguard, section 5, "Anomalies"), and how fast they still detect one real failure.
 */
import { UsageError, Xoshiro128 } from '../../src/core/index.ts';
import type { Tuning } from '../../src/lab/designs/adapter.ts';
import { FalseAlarms, type FalseAlarmCounts } from '../../src/lab/measures/false-alarms.ts';
import { DetectionTimes } from '../../src/lab/measures/detection-times.ts';
import { openTrial, type DesignName } from '../../src/lab/designs/trial.ts';

export interface StarveOptions {
  readonly design: DesignName;
  readonly seed: number;
  /** Default 100. */
  readonly nodes?: number;
  /** Number of nodes starved simultaneously; default 10. */
  readonly starved?: number;
  readonly tuning?: Tuning;
}

/** Counts only false positives where both nodes are healthy. */
export interface StarveResult extends FalseAlarmCounts {
  readonly design: DesignName;
  readonly nodes: number;
  readonly starved: number;
  readonly seed: number;
  /**
   * Time from the power failure at 150 s until all healthy nodes list it as dead; null if after 300
   * s.
   */
  readonly powerOffKnownMs: number | null;
  readonly events: number;
  readonly traceHash: string;
}

const STARVED_MS = 32_000;
const FREE_MS = 500;
const POWER_OFF_MS = 150_000;
const END_MS = 300_000;

export function starve(options: StarveOptions): StarveResult {
  const { design, seed, nodes = 100, starved = 10, tuning = {} } = options;
  if (!(starved >= 0 && starved < nodes - 1)) {
    throw new UsageError('BAD_OPTION', `starved: expected 0 to ${nodes - 2} of ${nodes} nodes`);
  }
  const trial = openTrial({ design, nodes, seed, start: 'converged', tuning });
  const alarms = new FalseAlarms(trial);
  const random = new Xoshiro128(seed, 'starved');
  const healthy = Array.from({ length: nodes }, (_, node) => node);
  const starving = Array.from(
    { length: starved },
    () => healthy.splice(random.below(healthy.length), 1)[0]!,
  );
  for (const node of starving) alarms.exclude(node);
  const all = (type: 'starve' | 'feed') => (): void => {
    for (const node of starving) trial.apply({ type, node: trial.nameOf(node) });
  };
  for (let atMs = 0; atMs < END_MS; atMs += STARVED_MS + FREE_MS) {
    trial.at(atMs, all('starve'));
    trial.at(atMs + STARVED_MS, all('feed'));
  }
  const [victim] = healthy.splice(random.below(healthy.length), 1);
  const lastSeen = new DetectionTimes(trial, victim!, new Set(healthy));
  trial.runUntil(POWER_OFF_MS);
  alarms.exclude(victim!);
  lastSeen.handleStop();
  trial.apply({ type: 'power-off', node: trial.nameOf(victim!) });
  trial.runUntil(END_MS);
  return {
    design,
    nodes,
    starved,
    seed,
    ...alarms.counts,
    powerOffKnownMs: lastSeen.allDeadMs,
    events: trial.counters.events,
    traceHash: trial.traceHash,
  };
}
