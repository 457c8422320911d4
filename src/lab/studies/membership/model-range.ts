/**
 * Where the model of `converge-rounds.ts`, which has no timeouts and no latency, agrees with the
 * heartbeat protocol. `model-range.long.test.ts` compares the two.
 */
import { ln } from '../../../core/index.ts';
import type { ConvergeRoundsOptions } from './converge-rounds.ts';

type Gossip = Pick<ConvergeRoundsOptions, 'mode' | 'nodes' | 'fanout' | 'loss'> & {
  readonly peers?: number | undefined;
};

/** With shorter rounds, the protocol's latency of 1 to 20 ms adds rounds. */
const INTERVAL_MS_MIN = 200;

/**
 * True if heartbeats spread so fast that, on average, less than one of all n² entries is wrongly
 * dead. If a node receives r tables in a round, an entry gets no newer heartbeat for t rounds with
 * a probability of about (1 + ln n) / e^(r t).
 *
 * @param silentRounds from a member's next heartbeat until its last one times out
 */
export function outrunsTimeouts(
  { fanout, loss, mode, nodes, peers = 1 }: Gossip,
  silentRounds: number,
): boolean {
  // Until a table arrives, a node can only gossip to its first peers, or to the seed.
  const pushes = Math.min(fanout, peers, nodes - 1) * (1 - loss);
  const replies = pushes * (1 - loss);
  const tables = { push: pushes, pull: replies, 'push-pull': pushes + replies }[mode];
  return tables * silentRounds >= ln(nodes * nodes * (1 + ln(nodes)));
}

/**
 * True if the protocol can need many more rounds than the model. From a seed node, instant replies
 * pass the seed's full list along a chain of nodes within one round.
 */
export function dependsOnLatency(setting: {
  readonly mode: Gossip['mode'] | null;
  readonly peers: number | null;
  readonly intervalMs: number;
}): boolean {
  const { intervalMs, mode, peers } = setting;
  return intervalMs < INTERVAL_MS_MIN || (peers === null && mode !== 'push');
}
