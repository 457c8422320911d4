/**
 * Push-sum (Kempe, Dobra and Gehrke 2003) in synchronous rounds. Each node has a sum and a weight,
 * and sends half of both to a random other node. Their quotient approaches the mean of all values.
 * A lost message takes its share with it, so the nodes then agree on a wrong mean.
 */
import { Xoshiro128 } from '../../core/index.ts';
import type { Experiment } from '../runner/experiment.ts';
import { LOSS, sizes, whole } from '../basics/parameter.ts';

export interface PushSumOptions {
  /** At least 2. */
  readonly nodes: number;
  readonly rounds: number;
  /** Fraction of messages lost, 0 … 1. */
  readonly loss: number;
  readonly seed: number;
}

/** The estimates of all nodes after a round. Round 0 is the start. */
export type PushSumRound = {
  readonly loss: number;
  readonly seed: number;
  readonly round: number;
  readonly exact: number;
  readonly least: number;
  readonly greatest: number;
  /** Distance of the worst estimate from the exact mean, as a fraction of that. */
  readonly error: number;
};

export const aggregate: Experiment<Omit<PushSumOptions, 'seed'>, PushSumRound[]> = {
  parameters: {
    nodes: sizes(2, 100_000, [100]),
    loss: { ...LOSS, defaults: [0.05] },
    rounds: whole('number of rounds', [1, 200], [40]),
  },
  runs: 21,
  measures: { error: 5 },
  by: ['round'],
  run: pushSum,
  cost: ({ nodes, rounds }) => ({ ms: 0.0002 * nodes * rounds, bytes: 0 }),
  // A run without loss is the baseline.
  defaults: ({ loss = aggregate.parameters.loss.defaults! }) => ({ loss: [0, ...loss] }),
  samples: (all) =>
    all
      .filter(({ round }) => round % Math.ceil((all.length - 1) / 8) === 0 || !all[round + 1])
      .map(({ error, round }) => ({ round, error: 100 * error })),
};

export function pushSum(options: PushSumOptions): PushSumRound[] {
  return Array.from(pushSumRounds(options), ({ summary }) => summary);
}

/** Values are uniform from 0 to 100. Values and receivers depend on the seed, not on the loss. */
export function* pushSumRounds({
  nodes,
  rounds,
  loss,
  seed,
}: PushSumOptions): Iterable<{ summary: PushSumRound; estimates: Float64Array }> {
  const random = new Xoshiro128(seed, 'push-sum');
  const sums = Float64Array.from({ length: nodes }, () => 100 * random.float());
  const weights = new Float64Array(nodes).fill(1);
  const exact = sums.reduce((total, value) => total + value) / nodes;
  for (let round = 0; ; round++) {
    const estimates = sums.map((sum, node) => sum / weights[node]!);
    const least = estimates.reduce((a, b) => Math.min(a, b));
    const greatest = estimates.reduce((a, b) => Math.max(a, b));
    const error = Math.max(exact - least, greatest - exact) / exact;
    yield { summary: { loss, seed, round, exact, least, greatest, error }, estimates };
    if (round === rounds) return;
    const [sentSums, sentWeights] = [sums.map((x) => x / 2), weights.map((x) => x / 2)];
    sums.set(sentSums);
    weights.set(sentWeights);
    for (let node = 0; node < nodes; node++) {
      const to = (node + 1 + random.below(nodes - 1)) % nodes;
      if (random.float() < loss) continue;
      sums[to]! += sentSums[node]!;
      weights[to]! += sentWeights[node]!;
    }
  }
}
