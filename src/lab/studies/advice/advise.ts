/**
 * Searches for settings that detect a failed machine in time with the least traffic.
 *
 * Detection time grows with one setting of each system, roughly in proportion. So few measurements
 * show where to look, and those around it draw the trade-off.
 * Detection times have a long tail, so many fresh runs must confirm the choice.
 */
import { UsageError, Xoshiro128 } from '../../../core/index.ts';
import { detect, type DetectOptions, type DetectResult } from '../membership/detect.ts';
import { mean } from '../../basics/statistics.ts';
import { HEARSAY_KNOB, type AdvisedSettings, type Knob, type ProbeSettings } from './knobs.ts';

export interface AdviceOptions {
  readonly nodes: number;
  /** Fraction of packets lost, 0 … 1. */
  readonly loss: number;
  /** CPU quota of each node, as a share of a core. Default: computing is free. */
  readonly cpu?: number | undefined;
  /** Round-trip time between nodes. */
  readonly rttMs: number;
  /** Time limit for all members to detect a machine failure. */
  readonly detectWithinMs: number;
  /** Maximum bytes per second that a node sends, excluding IP and UDP headers. */
  readonly bytesPerSecond: number;
  readonly seed: number;
}

/** Settings and their measured results. */
export type MeasuredSettings<S = ProbeSettings> = S & SettingsResult;

interface SettingsResult {
  readonly runs: number;
  /** Time until all members list a powered-off machine as dead; null if it took too long. */
  readonly meanDetectMs: number | null;
  /** The same in the slowest run. */
  readonly maxDetectMs: number | null;
  readonly bytesPerSecond: number;
  /** Healthy members declared dead, in all runs. */
  readonly falseDeaths: number;
}

export interface Advice<S = ProbeSettings> {
  /** The recommended settings. They may miss a goal if nothing meets both. */
  readonly chosen: MeasuredSettings<S>;
  readonly isFastEnough: boolean;
  readonly isCheapEnough: boolean;
  /** Number of fresh runs with the chosen settings, and how many met the time limit. */
  readonly confirmation?: { readonly runs: number; readonly kept: number };
  /** All measured settings, fastest first. */
  readonly tradeOff: readonly MeasuredSettings<S>[];
}

/** Yields the runs to simulate, and receives their results. */
export type AdviceSearch<S = ProbeSettings> = Steps<Advice<S>>;

type Steps<R> = Generator<readonly DetectOptions[], R, readonly DetectResult[]>;

/** @param onRun called after each simulated run, at most {@link ADVICE_RUNS_MAX} times */
export function advise(options: AdviceOptions, onRun?: () => void): Advice {
  return runSearch(searchSettings(options), onRun);
}

/** Simulates the runs of a search, one after another. */
export function runSearch<S>(search: AdviceSearch<S>, onRun?: () => void): Advice<S> {
  let next = search.next([]);
  while (next.done !== true) {
    const results = next.value.map((run) => {
      const result = detect(run);
      onRun?.();
      return result;
    });
    next = search.next(results);
  }
  return next.value;
}

/** Searches for hearsay settings that meet the goals. */
export function searchSettings(options: AdviceOptions): AdviceSearch {
  return searchKnob(options, HEARSAY_KNOB);
}

/** Few runs show where to look. Then all settings there get equally many runs. */
export function* searchKnob<S extends AdvisedSettings>(
  options: AdviceOptions,
  knob: Knob<S>,
): AdviceSearch<S> {
  check(options, knob);
  const [low, high] = knob.range(options.rttMs);
  const allowed = (value: number): number => Math.max(low, Math.min(high, twoDigits(value)));
  const valueOf = (settings: S): number => settings[knob.option]!;
  const aimMs = Math.min(options.detectWithinMs, AIM_MS_MAX);
  let value = allowed(knob.first);
  for (let tries = 0; tries < ROUGH_TRIES; tries++) {
    const [rough] = yield* measureSettings(options, knob, [value], ROUGH_RUNS);
    value = allowed(value * (aimMs / (rough!.meanDetectMs ?? UNDETECTED_MS)));
  }
  const values = new Set(FACTORS.map((factor) => allowed(value * factor)));
  const tradeOff = yield* measureSettings(options, knob, [...values], EXACT_RUNS);
  let chosen = tradeOff.findLast((one) => isFastEnough(one, options)) ?? tradeOff[0]!;
  for (let tries = 1; ; tries++) {
    const { advice, slowMs } = yield* confirm(options, knob, { chosen, tradeOff }, tries);
    if (advice.isFastEnough && !advice.isCheapEnough)
      return (yield* searchCheaper(options, knob, advice)) ?? advice;
    if (advice.isFastEnough || valueOf(chosen) === low) return advice;
    // The last try takes the lowest value, because only its failure shows that none is enough.
    const needed = tries < FRESH_TRIES - 1 ? (valueOf(chosen) * aimMs) / slowMs : low;
    if (Math.max(low, needed) < valueOf(tradeOff[0]!)) {
      tradeOff.unshift(
        ...(yield* measureSettings(options, knob, [allowed(needed * MARGIN)], EXACT_RUNS)),
      );
    }
    chosen = tradeOff.findLast((one) => valueOf(one) <= needed) ?? tradeOff[0]!;
  }
}

/** Tries the fastest settings within the limit of bytes, which can lie between measured ones. */
function* searchCheaper<S extends AdvisedSettings>(
  options: AdviceOptions,
  knob: Knob<S>,
  costly: Advice<S>,
): Steps<Advice<S> | undefined> {
  const valueOf = (settings: S): number => settings[knob.option]!;
  let { chosen } = costly;
  for (let tries = 0; chosen.bytesPerSecond > options.bytesPerSecond; tries++) {
    const factor = Math.min(chosen.bytesPerSecond / options.bytesPerSecond, GROWTH_MAX);
    const value = Math.ceil(valueOf(chosen) * Math.max(factor, GROWTH_MIN));
    if (tries === CHEAPER_TRIES || value > knob.range(options.rttMs)[1]) return undefined;
    chosen = (yield* measureSettings(options, knob, [value], EXACT_RUNS))[0]!;
    if ((chosen.meanDetectMs ?? Infinity) > options.detectWithinMs) return undefined;
  }
  const others = costly.tradeOff.filter((one) => valueOf(one) !== valueOf(chosen));
  const tradeOff = [...others, chosen].sort((a, b) => valueOf(a) - valueOf(b));
  const { advice } = yield* confirm(options, knob, { chosen, tradeOff }, CHEAPER_ATTEMPT);
  return advice.isFastEnough ? advice : undefined;
}

/**
 * Judges a choice by fresh runs. `slowMs` is the tightest limit that the choice would keep.
 *
 * @param attempt from 1; each has its own seeds
 */
function* confirm<S extends AdvisedSettings>(
  options: AdviceOptions,
  knob: Knob<S>,
  { chosen, tradeOff }: Pick<Advice<S>, 'chosen' | 'tradeOff'>,
  attempt: number,
): Steps<{ advice: Advice<S>; slowMs: number }> {
  const value = chosen[knob.option]!;
  const batch = (index: number): Steps<number[]> =>
    freshTimes({ ...options, seed: options.seed + index * FRESH_RUNS }, knob, value);
  const times = yield* batch(attempt);
  const slowMs = Math.min(times[KEPT_MIN - 1]!, UNDETECTED_MS);
  const misses = (): number => times.filter((ms) => ms > options.detectWithinMs).length;
  let isFast = FRESH_RUNS - misses() >= KEPT_MIN;
  // A near miss can be bad luck, so it is no reason to call the question impossible.
  if (!isFast && (attempt === CHEAPER_ATTEMPT || value === knob.range(options.rttMs)[0])) {
    for (let i = 1; i <= FURTHER_BATCHES && misses() <= MISSES_MAX; i++)
      times.push(...(yield* batch(attempt + i * CHEAPER_ATTEMPT)));
    isFast = misses() <= MISSES_MAX;
  }
  const advice = {
    chosen,
    isFastEnough: isFast,
    isCheapEnough: chosen.bytesPerSecond <= options.bytesPerSecond,
    confirmation: { runs: times.length, kept: times.length - misses() },
    tradeOff,
  };
  return { advice, slowMs };
}

/** Returns sorted detection times. The runs are short, because they measure nothing else. */
function* freshTimes(options: AdviceOptions, knob: Knob, value: number): Steps<number[]> {
  const results = yield Array.from({ length: FRESH_RUNS }, (_, run) => ({
    ...plannedRun({ ...options, seed: options.seed + run }, value, knob),
    ...(knob.design === 'hearsay' && {
      beforeMs: Math.min(WARM_UP_PROBES * value, WARM_UP_MS_MAX),
    }),
    afterMs: 0,
  }));
  return results.map(({ allDeadMs }) => allDeadMs ?? Number.MAX_VALUE).sort((a, b) => a - b);
}

function check({ detectWithinMs, nodes, rttMs }: AdviceOptions, { nodesMin }: Knob): void {
  if (!Number.isInteger(nodes) || nodes < nodesMin)
    throw new UsageError(
      'BAD_OPTION',
      `nodes: expected a whole number of at least ${nodesMin}, not ${nodes}`,
    );
  if (detectWithinMs < 4 * rttMs)
    throw new UsageError(
      'BAD_OPTION',
      `detectWithin: ${detectWithinMs} ms is less than four round trips of ${rttMs} ms: ` +
        'allow more time, such as 5s',
    );
}

function* measureSettings<S extends AdvisedSettings>(
  options: AdviceOptions,
  knob: Knob<S>,
  values: readonly number[],
  runs: number,
): Steps<MeasuredSettings<S>[]> {
  const seeds = Array.from({ length: runs }, (_, run) => options.seed + run);
  // Short intervals take longer to simulate. Mixed, they let the remaining time be predicted.
  const results = yield seeds.flatMap((seed) =>
    values.map((value) => plannedRun({ ...options, seed }, value, knob)),
  );
  return values.map((value, i) => ({
    ...knob.settings(value, options.rttMs),
    ...summaryOf(results.filter((_, run) => run % values.length === i)),
  }));
}

export function plannedRun(
  options: AdviceOptions,
  value: number,
  knob: Knob = HEARSAY_KNOB,
): DetectOptions {
  const { cpu, loss, nodes, rttMs, seed } = options;
  const beforeMs = knob.beforeMs?.(value, new Xoshiro128(seed, 'failure').float());
  return {
    design: knob.design,
    nodes,
    crash: 1,
    powerOff: true,
    loss,
    ...(cpu !== undefined && { cpu }),
    latency: { type: 'uniform', minMs: 0.4 * rttMs, maxMs: 0.6 * rttMs },
    seed,
    tuning: { [knob.design]: knob.settings(value, rttMs) },
    ...(beforeMs !== undefined && { beforeMs }),
  };
}

function summaryOf(results: readonly DetectResult[]): SettingsResult {
  const times = results.map(({ allDeadMs }) => allDeadMs);
  const areKnown = times.every((time) => time !== null);
  return {
    runs: results.length,
    meanDetectMs: areKnown ? mean(times) : null,
    maxDetectMs: areKnown ? Math.max(...times) : null,
    bytesPerSecond: mean(results.map((result) => result.bytesPerNodePerSecond)),
    falseDeaths: results.reduce((sum, { falseDeaths }) => sum + falseDeaths, 0),
  };
}

function isFastEnough({ maxDetectMs }: SettingsResult, { detectWithinMs }: AdviceOptions): boolean {
  return maxDetectMs !== null && maxDetectMs <= detectWithinMs;
}

/** Rounds down. Two digits are enough. */
function twoDigits(value: number): number {
  if (value < 10) return Math.floor(value * 10) / 10;
  let digit = 1;
  while (value >= 100 * digit) digit *= 10;
  return Math.floor(value / digit) * digit;
}

const ROUGH_TRIES = 2;
const ROUGH_RUNS = 2;
const EXACT_RUNS = 6;
/** Most are below 1, because the slowest run counts. */
const FACTORS = [0.4, 0.5, 0.6, 0.7, 0.85, 1];
const FRESH_RUNS = 100;
/** Settings that miss the limit in 5 % of all runs pass this in only 4 % of the tries. */
const KEPT_MIN = 99;
/** After a near miss, 294 of 300 runs decide. Such settings pass that in less than 1 %. */
const FURTHER_BATCHES = 2;
const MISSES_MAX = 6;
const FRESH_TRIES = 6;
const CHEAPER_ATTEMPT = FRESH_TRIES + 1;
const CHEAPER_TRIES = 6;
/** Limits of one step to a cheaper value. Traffic falls only roughly in proportion. */
const GROWTH_MIN = 1.01;
const GROWTH_MAX = 2;
/** A value that is just fast enough for some seeds would fail with every second set of others. */
const MARGIN = 0.85;
/** Lets losses raise the health scores, as in a cluster that has run for long. */
const WARM_UP_PROBES = 10;
const WARM_UP_MS_MAX = 30_000;
/** A simulated run ends about two minutes after the failure. */
const UNDETECTED_MS = 240_000;
/** Slower settings could not be measured in such a run. */
const AIM_MS_MAX = 100_000;
/** Runs of a search whose first choice is confirmed. */
export const ADVICE_RUNS = ROUGH_TRIES * ROUGH_RUNS + FACTORS.length * EXACT_RUNS + FRESH_RUNS;
export const ADVICE_RUNS_MAX =
  ADVICE_RUNS +
  (FRESH_TRIES - 1) * (EXACT_RUNS + FRESH_RUNS) +
  CHEAPER_TRIES * EXACT_RUNS +
  (1 + 2 * FURTHER_BATCHES) * FRESH_RUNS;
