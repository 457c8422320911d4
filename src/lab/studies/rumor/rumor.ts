/** Many runs of one kind of rumor, with their means: `hearsay sim rumor`. */
import { stopRule, type StopRuleName } from '../../../systems/rumor/stop-rule.ts';
import { UsageError } from '../../../core/index.ts';
import type { RumorMode } from '../../../systems/rumor/config.ts';
import { checkFailed, refuse } from '../../basics/parameter.ts';
import { deviation, mean } from '../../basics/statistics.ts';
import { repaired } from './anti-entropy.ts';
import { LatencySimulation, type LatencyRange } from './latency-simulation.ts';
import { RumorSimulation } from './rumor-simulation.ts';
import { StopProgress } from './stop-progress.ts';

/** Maximum latency in rounds. Each extra round needs memory for its messages. */
export const LATENCY_MAX = 100;

/** Far more rounds of anti-entropy than a billion nodes need. */
export const REPAIR_MAX = 1000;

/** 32-bit random numbers are too coarse for larger clusters. */
export const RUMOR_NODES_MAX = 1_000_000_000;

export interface RumorOptions {
  readonly mode: RumorMode;
  /** Number of peers each node contacts per round. */
  readonly fanout: number;
  readonly stop: StopRuleName;
  /** Parameter of the stop rule, if it has one. */
  readonly k?: number | undefined;
  readonly nodes: number;
  /** Probability that a message is lost, 0 to below 1. Default: 0. */
  readonly loss?: number;
  /** Fraction of the nodes that are down, 0 to below 1. Results cover the others. Default: 0. */
  readonly failed?: number | undefined;
  /** Message latency in rounds. By default, messages arrive in the round they're sent. */
  readonly latency?: LatencyRange | undefined;
  /** Keeps a node from contacting itself, which the formulas allow. Default: false. */
  readonly othersOnly?: boolean | undefined;
  /** Rounds of push-pull anti-entropy after the rumor has died out. Default: 0. */
  readonly repair?: number | undefined;
  /** Number of runs, with the seeds `seed`, `seed` + 1, … */
  readonly runs: number;
  readonly seed: number;
}

/** A field is null if the event it measures didn't happen. */
export interface RumorResult {
  readonly mode: RumorMode;
  readonly fanout: number;
  readonly stop: StopRuleName;
  readonly k: number | null;
  readonly nodes: number;
  readonly loss: number;
  readonly latency: LatencyRange | null;
  readonly runs: number;
  /** Rounds until all nodes have the rumor (rule `none`), or until none is spreading it. */
  readonly roundsMean: number;
  readonly roundsSd: number | null;
  readonly roundsMax: number;
  /** Fraction of nodes that never learned the rumor. */
  readonly residueMean: number;
  /** Number of transmissions of the rumor. */
  readonly messagesPerNodeMean: number;
  /** The last round in which a node learned the rumor. */
  readonly lastToldMean: number;
}

/** Measures with one value for each run. */
export type RumorMeasure = 'rounds' | 'lastTold' | 'residue' | 'messagesPerNode';

export interface RumorSample {
  readonly result: RumorResult;
  readonly values: Readonly<Record<RumorMeasure, Float64Array>>;
  /** Mean fraction of informed nodes, at the start and after each round. */
  readonly known: readonly number[];
}

/** @param onRun called after each run */
export function spreadRumors(options: RumorOptions, onRun?: () => void): RumorSample {
  const { mode, fanout, stop, nodes, loss = 0, failed = 0, latency, runs, seed } = options;
  if (nodes > RUMOR_NODES_MAX) {
    throw new UsageError('BAD_OPTION', `nodes: expected at most ${RUMOR_NODES_MAX}, not ${nodes}`);
  }
  for (const [name, value] of Object.entries({ fanout, nodes, runs })) {
    if (!Number.isInteger(value) || value < 1) {
      throw new UsageError('BAD_OPTION', `${name}: expected a positive whole number, not ${value}`);
    }
  }
  for (const [name, value] of Object.entries({ loss, failed })) {
    if (!(value >= 0 && value < 1))
      refuse(`${name}: expected at least 0 and less than 1, not ${value}`);
  }
  if (latency !== undefined) checkLatency(latency);
  const { othersOnly = false, repair = 0 } = options;
  if (!Number.isInteger(repair) || repair < 0 || repair > REPAIR_MAX)
    refuse(`repair: expected a whole number from 0 to ${REPAIR_MAX}, not ${repair}`);
  checkOthers(options);
  const rule = stopRule(stop, options.k);
  const down = checkFailed(nodes, failed);
  const model = { mode, fanout, rule, nodes: nodes - down, down, loss, othersOnly };
  const simulation =
    latency === undefined ? new RumorSimulation(model) : new LatencySimulation(model, latency);
  const values = {
    rounds: new Float64Array(runs),
    lastTold: new Float64Array(runs),
    residue: new Float64Array(runs),
    messagesPerNode: new Float64Array(runs),
  };
  /** Number of nodes that learn the rumor in each round, over all runs. */
  const newlyInformed: number[] = [];
  for (let i = 0; i < runs; i++) {
    const spread = simulation.run(seed + i);
    const run = repair > 0 ? repaired(spread, model, repair, seed + i) : spread;
    values.rounds[i] = run.rounds;
    values.lastTold[i] = run.lastTold;
    values.residue[i] = run.residue;
    values.messagesPerNode[i] = run.messages / model.nodes;
    for (const [round, known] of run.known.entries()) {
      newlyInformed[round] = (newlyInformed[round] ?? 0) + known - (run.known[round - 1] ?? 0);
    }
    onRun?.();
  }
  let sum = 0;
  const known = newlyInformed.map((count) => (sum += count) / runs / model.nodes);
  return { result: rumorResult(options, (measure) => values[measure]), values, known };
}

/** Summarizes the runs of one setting. */
export function rumorResult(
  { mode, fanout, stop, k, nodes, loss = 0, latency, runs }: RumorOptions,
  valuesOf: (measure: RumorMeasure) => Float64Array,
): RumorResult {
  const rounds = valuesOf('rounds');
  return {
    mode,
    fanout,
    stop,
    k: stopRule(stop, k).k,
    nodes,
    loss,
    latency: latency ?? null,
    runs,
    roundsMean: mean(rounds),
    roundsSd: runs < 2 ? null : deviation(rounds),
    roundsMax: rounds.reduce((most, value) => Math.max(most, value), 0),
    residueMean: mean(valuesOf('residue')),
    messagesPerNodeMean: mean(valuesOf('messagesPerNode')),
    lastToldMean: mean(valuesOf('lastTold')),
  };
}

export function checkOthers({
  nodes,
  othersOnly,
}: Pick<RumorOptions, 'nodes' | 'othersOnly'>): void {
  if (othersOnly && nodes < 2) refuse('othersOnly: needs at least two nodes');
}

function checkLatency([min, max]: LatencyRange): void {
  if (min >= 0 && min <= max && max <= LATENCY_MAX) return;
  const limits = `0 ≤ min ≤ max ≤ ${LATENCY_MAX}`;
  throw new UsageError(
    'BAD_OPTION',
    `latency: expected ${limits} (in rounds), not ${min} to ${max}`,
  );
}

/** Runs `hearsay sim rumor`. Equal options give equal results. */
export function rumor(options: RumorOptions): RumorResult {
  return spreadRumors(options).result;
}

const MESSAGE_BYTES = 8;

/** Predicts the memory that nodes and messages need at the peak of a run, in bytes. */
export function rumorBytes(options: RumorOptions): number {
  const { mode, fanout, nodes, latency } = options;
  const rule = stopRule(options.stop, options.k);
  const stopBytes = rule.name === 'none' ? 0 : StopProgress.nodeBytes;
  if (latency === undefined) return nodes * stopBytes;
  // A request causes a transmission, and that a reply for the rule.
  const steps = (mode === 'push' ? 1 : 2) + (rule.needsFeedback ? 1 : 0);
  const roundsOnTheWay = (steps * (latency[0] + latency[1])) / 2;
  // At the start of a round its messages join those of earlier rounds.
  const messages = fanout * (1 + Math.max(0, roundsOnTheWay - 0.5));
  return nodes * (1 + stopBytes + MESSAGE_BYTES * messages);
}
