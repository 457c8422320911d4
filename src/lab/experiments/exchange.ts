/**
 * Anti-entropy in synchronous rounds. Each node starts with one entry, and contacts random
 * peers in each round. Push sends all entries. Pull sends versions and gets what is missing.
 * Push-pull adds a third message with what the other node lacks.
 */
import { Xoshiro128 } from '../../core/index.ts';
import { fullState } from '../studies/state/strategies/full-state.ts';
import { Replica } from '../studies/state/strategies/replica.ts';
import type {
  ReconcileStrategy,
  SyncMessage,
  SyncMode,
} from '../studies/state/strategies/strategy.ts';
import { threeWay } from '../studies/state/strategies/three-way.ts';
import { CASSANDRA_COSTS, factMaker, SYNC_FACT_BYTES } from '../studies/state/sync.ts';
import type { ClusterOptions } from './converged-cluster.ts';
import type { Experiment } from '../runner/experiment.ts';
import { choice, fanouts, LOSS, sizes } from '../basics/parameter.ts';
import { RUMOR_MODES } from '../../systems/rumor/config.ts';
import { roundsInTheory } from '../studies/rumor/theory.ts';

export interface ExchangeOptions extends Omit<ClusterOptions, 'cpu'> {
  readonly mode: SyncMode;
  readonly fanout?: number;
}

export type ExchangeRound = {
  readonly mode: SyncMode;
  readonly seed: number;
  readonly round: number;
  /** Share of the entries that all nodes have, 0 … 1. */
  readonly known: number;
  /** Messages of the longest exchange so far. */
  readonly exchangeMessages: number;
  /** Sent so far by the mean node. */
  readonly messages: number;
  readonly bytes: number;
};

export const exchange: Experiment<Omit<ExchangeOptions, 'seed'>, ExchangeRound[]> = {
  parameters: {
    nodes: sizes(2, 500, [100]),
    loss: LOSS,
    fanout: fanouts(64, [1]),
    mode: choice('direction', RUMOR_MODES, RUMOR_MODES),
  },
  runs: 11,
  measures: { rounds: 1, exchangeMessages: 0, messages: 0, bytes: 0 },
  run: exchangeRounds,
  cost: ({ nodes }) => ({ ms: 0.002 * nodes ** 2, bytes: 0 }),
  ending: (all) => ({ observedRounds: all.at(-1)!.round, finished: all.at(-1)!.known === 1 }),
  samples(all) {
    const last = all.at(-1)!;
    // An entry counts once for each round in which some node lacks it.
    const rounds = all.reduce((sum, { known }) => sum + 1 - known, 0);
    return [{ ...last, rounds: last.known === 1 ? rounds : null }];
  },
  theory: ({ fanout = 1, loss, mode, nodes }) =>
    loss === 0 ? { rounds: roundsInTheory(mode, fanout, nodes) } : {},
};

/** Returns each round until all nodes have all entries. */
export function exchangeRounds(options: ExchangeOptions): ExchangeRound[] {
  return options.mode === 'push'
    ? runRounds(fullState({ entryBytes: CASSANDRA_COSTS.ownerBytes }), options)
    : runRounds(threeWay(CASSANDRA_COSTS), options);
}

function runRounds<M extends SyncMessage>(
  strategy: ReconcileStrategy<M>,
  { fanout = 1, mode, nodes, loss, seed }: ExchangeOptions,
): ExchangeRound[] {
  const random = new Xoshiro128(seed, 'exchange');
  const entryOf = factMaker();
  const replicas = Array.from({ length: nodes }, (_, owner) => new Replica([entryOf(owner)]));
  const rounds: ExchangeRound[] = [];
  let [messages, bytes, exchangeMessages] = [0, 0, 0];
  for (let round = 0; ; round++) {
    const known =
      replicas[0]!.all().filter((entry) => replicas.every((each) => each.has(entry))).length /
      nodes;
    const sent = { exchangeMessages, messages: messages / nodes, bytes: bytes / nodes };
    rounds.push({ mode, seed, round, known, ...sent });
    if (known === 1 || round === ROUNDS_MAX) return rounds;
    let flying = Array.from({ length: nodes * fanout }, (_, turn) => {
      const i = turn % nodes;
      const from = strategy.initiator(replicas[i]!, mode, random);
      const other = replicas[(i + 1 + random.below(nodes - 1)) % nodes]!;
      return { from, to: strategy.responder(other, mode, random), message: from.start()! };
    });
    // All exchanges move in step, so that an entry makes one hop in a round.
    for (let step = 1; flying.length > 0; step++) {
      exchangeMessages = Math.max(exchangeMessages, step);
      flying = flying.flatMap(({ from, to, message }) => {
        messages++;
        bytes += strategy.sizeOf(message) + (message.entries?.length ?? 0) * SYNC_FACT_BYTES;
        const reply = random.float() < loss ? undefined : to.receive(message);
        return reply === undefined ? [] : { from: to, to: from, message: reply };
      });
    }
  }
}

/** Enough for pull with a loss of two thirds. */
const ROUNDS_MAX = 200;
