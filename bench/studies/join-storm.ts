/** A join storm: many nodes start at almost the same time and know one seed. */
import { Xoshiro128 } from '../../src/core/index.ts';
import type { Tuning } from '../../src/lab/designs/adapter.ts';
import { milliseconds } from '../../src/lab/basics/statistics.ts';
import { listAgreement, nodesBetween } from '../../src/lab/designs/list-agreement.ts';
import { JOINS_WITHIN_MS } from '../../src/lab/studies/burst/changes.ts';
import { openTrial, type DesignName, type Trial } from '../../src/lab/designs/trial.ts';

export interface StormOptions {
  readonly design: DesignName;
  /** Number of joining nodes, in addition to the seed. */
  readonly nodes: number;
  /** Fraction of packets lost, 0 … 1; default 0. */
  readonly loss?: number;
  readonly seed: number;
  readonly tuning?: Tuning;
}

export interface StormResult {
  readonly design: DesignName;
  readonly nodes: number;
  readonly loss: number;
  readonly seed: number;
  /** Time from the first join until all member lists are complete and equal; null if over 120 s. */
  readonly agreedMs: number | null;
  readonly messagesPerNode: number;
  readonly bytesPerNode: number;
  readonly events: number;
  readonly traceHash: string;
}

/** Gives the seed time to start. */
const FIRST_JOIN_MS = 1000;
const WAIT_MS_MAX = 120_000;

export function joinStorm(options: StormOptions): StormResult {
  const { design, nodes, loss = 0, seed, tuning = {} } = options;
  const random = new Xoshiro128(seed, 'joins');
  const startsAtMs = (node: number): number =>
    node === 0 ? 0 : FIRST_JOIN_MS + random.float() * JOINS_WITHIN_MS;
  const size = nodes + 1;
  const trial = openTrial({ design, nodes: size, loss, seed, start: 'seeded', startsAtMs, tuning });
  trial.runUntil(FIRST_JOIN_MS);
  const agreed = untilAgreed(trial);
  const { counters } = trial;
  return {
    design,
    nodes,
    loss,
    seed,
    agreedMs: agreed ? milliseconds(trial.elapsedMs - FIRST_JOIN_MS) : null,
    messagesPerNode: (counters.packets + counters.streamMessages) / size,
    bytesPerNode: counters.bytes / size,
    events: counters.events,
    traceHash: trial.traceHash,
  };
}

/** Runs until all member lists are complete and have the same checksum. */
function untilAgreed(trial: Trial): boolean {
  const nodes = nodesBetween(0, trial.size);
  const agree = listAgreement(trial);
  let hasAgreed = false;
  trial.watch((viewer) => {
    hasAgreed ||= trial.live(viewer) === trial.size && agree(nodes);
  });
  return trial.runUntil(() => hasAgreed, WAIT_MS_MAX);
}
