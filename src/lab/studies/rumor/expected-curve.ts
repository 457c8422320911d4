/**
 * Expected number of nodes that know a rumor over time: the mean-field model of Demers et al. and
 * Karp et al., with rounds that start at random times.
 *
 * Nodes are grouped by the phase of their rounds. All groups learn from messages alike, and one
 * group sends in each step.
 */
import { exp, ln } from '../../../core/index.ts';
import type { RumorMode } from '../../../systems/rumor/config.ts';
import type { LatencyRange } from './latency-simulation.ts';

export interface ExpectedCurveOptions {
  readonly mode: RumorMode;
  /** Number of different contacts of a node in each round. */
  readonly fanout: number;
  readonly nodes: number;
  /** Number of rounds in which a node spreads the rumor; Infinity: it does not stop. */
  readonly roundsMax: number;
  /** Probability that a message is lost. */
  readonly loss: number;
  /** Fraction of messages with room for the rumor. */
  readonly room: number;
  /** Shortest and longest time that a message travels, in rounds. */
  readonly latency: LatencyRange;
}

export interface ExpectedCurve {
  /** Expected number of nodes that know at the start and after each step. */
  readonly known: readonly number[];
  readonly stepsPerRound: number;
}

/** A finer division does not change the curve visibly. */
const PHASES_MAX = 16;
/** Enough for a loss of 95 %. */
const ROUNDS_MAX = 2000;

export function expectedCurve(options: ExpectedCurveOptions): ExpectedCurve {
  const { latency, nodes } = options;
  const meanLatency = (latency[0] + latency[1]) / 2;
  // If messages travel for many rounds, the phases hardly matter.
  const phases = Math.min(PHASES_MAX, Math.ceil(PHASES_MAX / meanLatency));
  const stepsMax = ROUNDS_MAX * phases * Math.max(1, meanLatency);
  const model = new MeanField(options, phases);
  const known = [1];
  const missingMax = Math.min(0.5, nodes / 200); // Invisible in a chart.
  while (known.at(-1)! < nodes - missingMax && known.length < stepsMax && model.isSpreading) {
    known.push(model.step());
  }
  return { known, stepsPerRound: phases };
}

class MeanField {
  readonly #options: ExpectedCurveOptions;
  readonly #phases: number;
  /** Steps that a message travels. */
  readonly #delayMin: number;
  readonly #delayMax: number;
  readonly #delay: number;
  /** The last step in which nodes spread the rumor. */
  #lastSpreading = 0;
  /** Number of nodes in each phase that do not know the rumor. */
  readonly #unaware: number[];
  /** Number of nodes in each phase that spread it, by the number of rounds since then. */
  readonly #spreading: number[][];
  /** Number of nodes that spread the rumor in each step so far. */
  readonly #spreaders: number[] = [];
  /** Number of nodes that pushed before each step, added up. */
  readonly #pushersBefore: number[] = [0];

  constructor(options: ExpectedCurveOptions, phases: number) {
    const { latency, nodes } = options;
    this.#options = options;
    this.#phases = phases;
    this.#delayMin = Math.max(1, Math.round(latency[0] * phases));
    this.#delayMax = Math.max(this.#delayMin, Math.round(latency[1] * phases));
    this.#delay = Math.round((this.#delayMin + this.#delayMax) / 2);
    this.#unaware = Array.from({ length: phases }, () => (nodes - 1) / phases);
    this.#spreading = Array.from({ length: phases }, () => [1 / phases]);
  }

  /** False if no message is on its way and no node sends one. */
  get isSpreading(): boolean {
    return this.#spreaders.length - this.#lastSpreading <= 2 * this.#delayMax + 1;
  }

  /** Returns the number of nodes that know after the step. */
  step(): number {
    const { mode, nodes, roundsMax } = this.#options;
    const now = this.#spreaders.length;
    const group = this.#spreading[now % this.#phases]!;
    const spreaders = sum(this.#spreading.map(sum));
    if (spreaders > NEGLIGIBLE) this.#lastSpreading = now;
    const pushers = mode === 'pull' ? 0 : sum(group);
    this.#pushersBefore.push(this.#pushersBefore[now]! + pushers);
    this.#spreaders.push(spreaders);
    if (roundsMax < Infinity) {
      group.unshift(0);
      group.length = Math.min(group.length, roundsMax);
    }
    this.#receivePushes(now);
    if (mode !== 'push') this.#receiveReplies(now);
    return nodes - sum(this.#unaware);
  }

  #receivePushes(now: number): void {
    const { fanout, loss, nodes, room } = this.#options;
    const before = this.#pushersBefore;
    const first = before[Math.max(0, now - this.#delayMax)]!;
    const last = before[Math.max(0, now - this.#delayMin + 1)]!;
    const pushers = (last - first) / (this.#delayMax - this.#delayMin + 1);
    const hit = Math.min(CERTAIN, (fanout * (1 - loss) * room) / (nodes - 1));
    const missed = exp(pushers * ln(1 - hit));
    for (let phase = 0; phase < this.#phases; phase++) this.#learn(phase, 1 - missed);
  }

  /** Nodes that asked get replies after two messages. */
  #receiveReplies(now: number): void {
    const { fanout, loss, nodes, room } = this.#options;
    const askedAt = now - 2 * this.#delay;
    if (askedAt < 0) return;
    const share = this.#spreaders[now - this.#delay]! / (nodes - 1);
    const answered = Math.min(CERTAIN, share * room * (1 - loss) * (1 - loss));
    this.#learn(askedAt % this.#phases, 1 - exp(fanout * ln(1 - answered)));
  }

  #learn(phase: number, fraction: number): void {
    const informed = this.#unaware[phase]! * fraction;
    this.#unaware[phase]! -= informed;
    this.#spreading[phase]![0]! += informed;
  }
}

/** Nodes. */
const NEGLIGIBLE = 1e-6;
/** The largest probability with a logarithm of its complement. */
const CERTAIN = 1 - 1e-12;

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
