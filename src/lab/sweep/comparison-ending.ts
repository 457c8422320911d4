/** How long a run of the standard comparison observed, and whether it finished. */
import type { MeasuredRun } from '../scenario/measure-scenario.ts';
import { milliseconds } from '../basics/statistics.ts';
import { OBSERVED_MS, SITUATION, type Situation } from './compare-systems.ts';
import type { SweepRun } from './sweep-plan.ts';

/** Other sweeps have none of this, and neither do files of release 0.5. */
export interface ComparisonEnding {
  /** Simulated time after the first change. It excludes the warm-up. */
  readonly observedMs?: number;
  /** False if the time limit or an error came before what the run was waiting for. */
  readonly finished?: boolean;
  /** `falseDeathViews` per observed minute, in the situation `overload`. */
  readonly falseDeathViewsPerMinute?: number;
}

const AWAITED: Readonly<Record<Situation, readonly string[]>> = {
  join: ['joinKnown100Ms'],
  crash: ['crashKnown100Ms'],
  'power-off': ['crashKnown100Ms'],
  overload: [],
  partition: ['separatedMs', 'healedMs'],
};

export function comparisonEnding(
  { scenario, settings }: SweepRun,
  { failure, measures }: MeasuredRun,
): ComparisonEnding {
  const situation = settings[SITUATION] as Situation;
  if (!Object.hasOwn(AWAITED, situation)) return {};
  const lostMs = failure === undefined ? 0 : scenario.untilMs - failure.atMs;
  const observedMs = milliseconds(Math.max(0, OBSERVED_MS[situation] - lostMs));
  const isMeasured = (key: string): boolean => typeof measures[key] === 'number';
  const hasRate = situation === 'overload' && observedMs > 0 && isMeasured('falseDeathViews');
  return {
    observedMs,
    finished: failure === undefined && AWAITED[situation].every(isMeasured),
    ...(hasRate && {
      falseDeathViewsPerMinute: (measures['falseDeathViews']! * 60_000) / observedMs,
    }),
  };
}
