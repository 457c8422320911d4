import type { Random } from '../../../core/index.ts';
import { COOLED, type RoundFeedback, type StopRule } from '../../../systems/rumor/stop-rule.ts';

/** Counters of each node that spreads the rumor, for its stop rule. */
export class StopProgress {
  /** Bytes for each node. */
  static readonly nodeBytes = 14;

  readonly #rule: StopRule;
  readonly #states: Int16Array;
  readonly #sent: Int32Array;
  readonly #useful: Int32Array;
  readonly #useless: Int32Array;
  readonly #feedback = { sent: 0, useful: 0, useless: 0 };

  constructor(rule: StopRule, nodes: number) {
    this.#rule = rule;
    this.#states = new Int16Array(nodes);
    this.#sent = new Int32Array(nodes);
    this.#useful = new Int32Array(nodes);
    this.#useless = new Int32Array(nodes);
  }

  /** Forgets the last rumor. */
  reset(): void {
    for (const array of [this.#states, this.#sent, this.#useful, this.#useless]) array.fill(0);
  }

  countSent(node: number): void {
    this.#sent[node]!++;
  }

  /** @param isUseful true if the rumor was new to the receiver when the round began */
  countReply(node: number, isUseful: boolean): void {
    if (isUseful) this.#useful[node]!++;
    else this.#useless[node]!++;
  }

  /** Ends a round of the node. Returns false if it stops spreading. */
  endRound(node: number, random: Random): boolean {
    const sent = this.#sent[node]!;
    if (sent === 0) return true;
    const feedback: { -readonly [K in keyof RoundFeedback]: number } = this.#feedback;
    feedback.sent = sent;
    feedback.useful = this.#useful[node]!;
    feedback.useless = this.#useless[node]!;
    this.#sent[node] = 0;
    this.#useful[node] = 0;
    this.#useless[node] = 0;
    const state = this.#rule.afterRound(this.#states[node]!, feedback, random);
    const continues = state !== COOLED;
    this.#states[node] = continues ? state : 0;
    return continues;
  }

  /** Gives the state of a node, after the end of its round, to the position `to`. */
  move(from: number, to: number): void {
    const state = this.#states[from]!;
    this.#states[from] = 0;
    this.#states[to] = state;
  }
}
