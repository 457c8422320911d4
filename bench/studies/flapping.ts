/**
 * A flapping partition separates a random half of the nodes again and again. Measures the time to
 * recover after the last partition, and members that stay wrong.
 */
import { Xoshiro128 } from '../../src/core/index.ts';
import { NoResurrection } from '../../src/sim/checkers/no-resurrection.ts';
import {
  allAlive,
  notAlive,
  openTrial,
  type DesignName,
  type Trial,
} from '../../src/lab/designs/trial.ts';
import type { Tuning } from '../../src/lab/designs/adapter.ts';
import { milliseconds } from '../../src/lab/basics/statistics.ts';

export interface FlappingOptions {
  readonly design: DesignName;
  readonly nodes: number;
  readonly seed: number;
  /** Time between two partitions. Each lasts half of this time. */
  readonly everyMs: number;
  /** How long new partitions keep starting. */
  readonly forMs: number;
  readonly tuning?: Tuning;
}

export interface FlappingResult {
  readonly design: DesignName;
  readonly nodes: number;
  readonly seed: number;
  readonly cuts: number;
  /** Time from the last heal until every node lists all others as alive; null if over 10 min. */
  readonly agreedMs: number | null;
  /** Number of members that returned without a newer generation or incarnation. */
  readonly resurrections: number;
  /** Number of members that any node does not list as alive 60 s later. */
  readonly stuck: number;
  readonly events: number;
  readonly traceHash: string;
}

const WAIT_MS_MAX = 600_000;
const AFTERWARDS_MS = 60_000;

export function flapping(options: FlappingOptions): FlappingResult {
  const { design, nodes, seed, everyMs, forMs, tuning = {} } = options;
  const trial = openTrial({ design, nodes, seed, start: 'converged', tuning });
  trial.check(new NoResurrection());
  const random = new Xoshiro128(seed, 'halves');
  let cuts = 0;
  for (let atMs = everyMs; atMs < forMs; atMs += everyMs) {
    trial.at(atMs, () => trial.apply({ type: 'partition', groups: [half(trial, random)] }));
    trial.at(atMs + everyMs / 2, () => trial.apply({ type: 'heal' }));
    cuts++;
  }
  trial.runUntil((cuts + 0.5) * everyMs);
  const healedMs = trial.elapsedMs;
  const agreed = trial.runUntil(() => allAlive(trial), WAIT_MS_MAX);
  const agreedMs = agreed ? milliseconds(trial.elapsedMs - healedMs) : null;
  trial.runUntil(trial.elapsedMs + AFTERWARDS_MS);
  return {
    design,
    nodes,
    seed,
    cuts,
    agreedMs,
    resurrections: trial.violations.length,
    stuck: notAlive(trial).size,
    events: trial.counters.events,
    traceHash: trial.traceHash,
  };
}

function half(trial: Trial, random: Xoshiro128): string[] {
  const names = Array.from({ length: trial.size }, (_, node) => trial.nameOf(node));
  while (names.length > trial.size / 2) names.splice(random.below(names.length), 1);
  return names;
}
