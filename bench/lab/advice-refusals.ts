/** Asks `sim advise` random questions, and checks each refusal against a grid of settings. */
import { Xoshiro128 } from '../../src/core/index.ts';
import { plannedRun, runSearch, searchKnob } from '../../src/lab/advice/advise.ts';
import type { AdviceOptions } from '../../src/lab/advice/advise.ts';
import { ADVISED_DESIGNS, KNOBS } from '../../src/lab/advice/knobs.ts';
import type { AdvisedSettings, Knob } from '../../src/lab/advice/knobs.ts';
import { detect, type DetectResult } from '../../src/lab/membership/detect.ts';
import { mean } from '../../src/lab/statistics.ts';
import { systemTitle } from '../../src/lab/systems/system-names.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';

/** Limits of time lie around the shortest that each system can keep. */
const PLANS = {
  hearsay: { questions: 8, seconds: [1.5, 2.5, 4, 6] },
  serf: { questions: 5, seconds: [1.5, 2.5, 4, 6] },
  'redis-cluster': { questions: 4, seconds: [1, 2, 4, 6] },
  cassandra: { questions: 3, seconds: [12, 15, 18, 25] },
} as const;

export function* adviceRefusals({ quick, seed = 1 }: BenchOptions): Iterable<Measurement> {
  for (const design of ADVISED_DESIGNS) {
    const [knob, random] = [KNOBS[design], new Xoshiro128(seed, design)];
    const length = quick ? 1 : PLANS[design].questions;
    const refused = Array.from({ length }, () => drawQuestion(knob, random)).filter((question) => {
      const { isFastEnough, isCheapEnough } = runSearch(searchKnob(question, knob));
      return !isFastEnough || !isCheapEnough;
    });
    const wrong = refused.flatMap((question) => {
      const answer = [...gridOf(knob, question)].find((one) => keepsLimits(knob, question, one));
      return answer === undefined ? [] : [JSON.stringify({ ...question, ...answer })];
    });
    yield {
      what: 'refusals of `sim advise` for which a grid of settings has an answer',
      on: `${systemTitle(design)}, ${length} random questions, 3 to 8 nodes, seed ${seed}`,
      measured: [`${wrong.length} of ${refused.length}`, ...wrong].join(' '),
      target: '0',
      met: wrong.length === 0,
    };
  }
}

/** The limit of bytes lies around what the limit of time needs, so that either answer is likely. */
function drawQuestion(knob: Knob, random: Xoshiro128): AdviceOptions {
  const pick = (values: readonly number[]): number => values[random.below(values.length)]!;
  const question = {
    nodes: pick([3, 4, 6, 8]),
    loss: pick([0, 0.02, 0.05, 0.1]),
    rttMs: pick([2, 20, 80, 150]),
    detectWithinMs: 1000 * pick(PLANS[knob.design].seconds),
    bytesPerSecond: Infinity,
    seed: random.below(GRID_SEED / 2),
  };
  const { allDeadMs } = detect(plannedRun(question, knob.first, knob));
  const [low, high] = knob.range(question.rttMs);
  const value = Math.round((knob.first * question.detectWithinMs) / (allDeadMs ?? Infinity));
  const typical = detect(plannedRun(question, Math.max(low, Math.min(high, value)), knob));
  const bytesPerSecond = Math.round(typical.bytesPerNodePerSecond * (0.9 + random.float()));
  return { ...question, bytesPerSecond };
}

/** Unlike the advice, the grid also varies the timeout of a probe. */
function* gridOf(knob: Knob, { detectWithinMs, rttMs }: AdviceOptions): Iterable<AdvisedSettings> {
  const [low, high] = knob.range(rttMs);
  for (let exact = low; exact <= Math.min(high, detectWithinMs); exact *= GRID_STEP) {
    const value = Number(exact.toPrecision(knob.option === 'phiThreshold' || exact < 100 ? 2 : 3));
    yield knob.settings(value, rttMs);
    for (const share of knob.option === 'probeIntervalMs' ? [0.3, 0.8] : [])
      yield { probeIntervalMs: value, probeTimeoutMs: Math.round(share * value) };
  }
}

function keepsLimits(knob: Knob, question: AdviceOptions, settings: AdvisedSettings): boolean {
  const results: DetectResult[] = [];
  while (results.length < GRID_RUNS) {
    const seed = GRID_SEED + results.length;
    const run = plannedRun({ ...question, seed }, settings[knob.option]!, knob);
    results.push(detect({ ...run, tuning: { [knob.design]: settings }, afterMs: 0 }));
    const late = results.filter(
      ({ allDeadMs }) => (allDeadMs ?? Infinity) > question.detectWithinMs,
    );
    const bytes = mean(results.map((result) => result.bytesPerNodePerSecond));
    // The mean of a few runs can be too high by chance.
    const slack = results.length < GRID_RUNS ? 1 + 0.5 / results.length : 1;
    if (late.length > GRID_RUNS / 100 || bytes > slack * question.bytesPerSecond) return false;
  }
  return true;
}

const GRID_STEP = 1.1;
/** As for the advice, 99 % must keep the limit. More runs, because the grid has many tries. */
const GRID_RUNS = 200;
/** Above the seeds of the advice. */
const GRID_SEED = 1e6;
