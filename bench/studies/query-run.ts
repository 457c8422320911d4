/** One member queries all others. Measures how many answer, when, and at what cost. */
import { hearsay } from '../../src/cluster/protocol/index.ts';
import type { HearsayEvent } from '../../src/cluster/protocol/features.ts';
import type { QueryEnd } from '../../src/features/queries/env.ts';
import { Simulation } from '../../src/sim/simulation.ts';
import { hearsayAdapter } from '../../src/lab/designs/hearsay.ts';
import { median, milliseconds, sorted } from '../../src/lab/basics/statistics.ts';
import { LATENCY } from '../../src/lab/designs/trial.ts';

export interface AskOptions {
  readonly nodes: number;
  /** Fraction of packets lost, 0 … 1. */
  readonly loss: number;
  readonly seed: number;
  readonly deadlineMs: number;
  /** Size of the query's payload and of each answer. */
  readonly payloadBytes: number;
  readonly answerBytes: number;
}

export interface AskResult extends AskOptions {
  readonly asked: number;
  readonly answered: number;
  /** Fraction of queried members that answered. */
  readonly share: number;
  readonly why: QueryEnd;
  /** Time of the median and the last answer; null if there were none. */
  readonly medianMs: number | null;
  readonly lastMs: number | null;
  /** Query traffic only: membership sends nothing during the run. */
  readonly bytesPerMember: number;
  readonly packetsPerMember: number;
  /** Maximum number of answers that arrived within 10 ms. */
  readonly burst: number;
  readonly traceHash: string;
}

export function queryRun(options: AskOptions): AskResult {
  const { nodes, loss, seed, deadlineMs, payloadBytes, answerBytes } = options;
  const simulation = new Simulation({ design: hearsay, seed, network: { latency: LATENCY, loss } });
  for (let node = 0; node < nodes; node++) {
    simulation.add(
      `node-${node}`,
      hearsayAdapter.config(`node-${node}`, [], { hearsay: IDLE_CONFIG }),
    );
  }
  const { hosts } = simulation;
  hearsayAdapter.introduce(hosts);
  const answer = new Uint8Array(answerBytes);
  for (const { protocol } of hosts) protocol.queries.provide(NAME, () => answer);
  const answeredMs: number[] = [];
  let ended: Extract<HearsayEvent, { type: 'query-ended' }> | undefined;
  simulation.on((_host, event) => {
    if (event.type === 'query-answered') answeredMs.push(simulation.elapsedMs - WARM_UP_MS);
    if (event.type === 'query-ended') ended = event;
  });
  simulation.runUntil(WARM_UP_MS);
  const before = { ...simulation.counters };
  const query = { name: NAME, payload: new Uint8Array(payloadBytes), deadlineMs };
  hosts[0]!.call((protocol, env) => protocol.queries.ask(env, query));
  simulation.runUntil(WARM_UP_MS + deadlineMs + LATE_MS);
  const { bytes, packets } = simulation.counters;
  if (ended === undefined) throw new Error('a query is still pending after its deadline');
  const { asked, answered } = ended.counts;
  return {
    ...options,
    asked,
    answered,
    share: answered / asked,
    why: ended.why,
    medianMs: answered === 0 ? null : milliseconds(median(sorted(answeredMs))),
    lastMs: answered === 0 ? null : milliseconds(answeredMs.at(-1)!),
    bytesPerMember: (bytes - before.bytes) / nodes,
    packetsPerMember: (packets - before.packets) / nodes,
    burst: burstOf(answeredMs),
    traceHash: simulation.traceHash,
  };
}

/** Maximum number of times within 10 ms. */
function burstOf(times: readonly number[]): number {
  let most = 0;
  let from = 0;
  for (let to = 0; to < times.length; to++) {
    while (times[to]! - times[from]! > 10) from++;
    most = Math.max(most, to - from + 1);
  }
  return most;
}

const NAME = 'hearsay:lab';
const HOUR_MS = 3_600_000;
const IDLE_CONFIG = {
  probeIntervalMs: HOUR_MS,
  exchangeIntervalMs: HOUR_MS,
  reconnectIntervalMs: HOUR_MS,
};
const WARM_UP_MS = 2000;
/** Includes repeats that are still being sent. */
const LATE_MS = 2000;
