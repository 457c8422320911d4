/**
 * One rumor among n nodes in synchronous rounds: the model of the theory, with the stop rules that
 * real nodes use, and with loss.
 *
 * In each round every node draws `fanout` contacts uniformly from all n nodes, with replacement,
 * and including itself unless `othersOnly` is set. Push: each spreading node sends the rumor to its
 * contacts. Pull: every node asks its contacts, and the spreading ones send it. Push-pull: a
 * spreading caller sends, otherwise a spreading contact does. All decisions use the state at the
 * start of the round. Each transmission of the rumor counts as one message, even to a node that
 * knows it; requests cost nothing. Requests, transmissions and the replies that a stop rule needs
 * are lost independently.
 *
 * Contacts are random, so nodes in the same state are alike. The simulation therefore keeps no list
 * of nodes: it counts those in each state, and a contact is a random position in the counted order.
 * Without a stop rule, even the number of new nodes in a round can be drawn at once.
 */
import { Xoshiro128 } from '../../../core/index.ts';
import type { RumorMode } from '../../../systems/rumor/config.ts';
import { binomial, cellsHit } from './random-counts.ts';
import { StopProgress } from './stop-progress.ts';
import type { StopRule } from '../../../systems/rumor/stop-rule.ts';

export interface RumorSimulationOptions {
  readonly mode: RumorMode;
  /** Number of contacts of a node in each round. */
  readonly fanout: number;
  readonly rule: StopRule;
  readonly nodes: number;
  /** Further nodes that are down. They are chosen as contacts, but never answer. */
  readonly down?: number;
  /** Probability that a message is lost, 0 to below 1. */
  readonly loss: number;
  /** True if a node never contacts itself. */
  readonly othersOnly?: boolean;
}

/** Result of one rumor. */
export interface RumorRun {
  /** Rounds until all nodes have the rumor (rule `none`), or until none is spreading it. */
  readonly rounds: number;
  /** The last round in which a node learned the rumor; 0 if none did. */
  readonly lastTold: number;
  /** Fraction of nodes that never learned the rumor. */
  readonly residue: number;
  readonly messages: number;
  /** Number of informed nodes, at the start and after each round. */
  readonly known: readonly number[];
}

/** Contacts are drawn below this limit. Beyond the nodes that are up, the message is lost. */
export function contactLimit(options: RumorSimulationOptions): number {
  return (reachableNodes(options) + (options.down ?? 0)) / (1 - options.loss);
}

function reachableNodes({ nodes, othersOnly }: RumorSimulationOptions): number {
  return othersOnly ? nodes - 1 : nodes;
}

/** Above this number of callers, drawing each contact takes most of the time. */
const MANY = 20_000;

export class RumorSimulation {
  readonly #options: RumorSimulationOptions;
  readonly #contactLimit: number;
  /** Undefined if nodes never stop. */
  readonly #stop: StopProgress | undefined;
  #random = new Xoshiro128(0);
  /** Number of nodes that spread the rumor in this round. */
  #spreading = 0;
  #unknowing = 0;
  /** The same at the start of the round. */
  #unknowingBefore = 0;
  #messages = 0;

  constructor(options: RumorSimulationOptions) {
    const { nodes, rule } = options;
    this.#options = options;
    this.#contactLimit = contactLimit(options);
    this.#stop = rule.name === 'none' ? undefined : new StopProgress(rule, nodes);
  }

  /** Runs one rumor from its first node to its end. */
  run(seed: number): RumorRun {
    const { nodes } = this.#options;
    this.#random = new Xoshiro128(seed, 'rumor');
    this.#stop?.reset();
    this.#spreading = 1;
    this.#unknowing = nodes - 1;
    this.#messages = 0;
    const known = [1];
    let lastTold = 0;
    while (this.#stop ? this.#spreading > 0 : this.#unknowing > 0) {
      this.#runRound();
      if (this.#unknowing < this.#unknowingBefore) lastTold = known.length;
      known.push(nodes - this.#unknowing);
    }
    const residue = this.#unknowing / nodes;
    return { rounds: known.length - 1, lastTold, residue, messages: this.#messages, known };
  }

  #runRound(): void {
    const { mode, nodes, othersOnly } = this.#options;
    this.#unknowingBefore = this.#unknowing;
    if (mode !== 'pull') this.#push(this.#stop);
    if (mode !== 'push') {
      const knowing = nodes - this.#unknowingBefore;
      if (mode === 'pull') this.#pull(knowing, false, othersOnly ? this.#spreading : 0);
      else this.#pull(knowing - this.#spreading, false);
      this.#pull(this.#unknowingBefore - this.#unknowing, true);
      this.#unknowing -= this.#pull(this.#unknowing, true);
    }
    if (this.#stop) this.#applyStopRule(this.#stop);
    this.#spreading += this.#unknowingBefore - this.#unknowing;
  }

  /** Spreading nodes send the rumor. The first positions are nodes that do not know it. */
  #push(stop: StopProgress | undefined): void {
    const { fanout } = this.#options;
    const reachable = reachableNodes(this.#options);
    this.#messages += this.#spreading * fanout;
    if (stop === undefined) {
      const messages = this.#spreading * fanout;
      this.#unknowing -= cellsHit(this.#unknowing, this.#contactLimit, messages, this.#random);
      return;
    }
    for (let sender = 0; sender < this.#spreading; sender++) {
      for (let i = 0; i < fanout; i++) {
        const contact = this.#random.float() * this.#contactLimit;
        if (contact < this.#unknowing) this.#unknowing--;
        this.#count(stop, sender, contact < reachable, contact < this.#unknowingBefore);
      }
    }
  }

  /**
   * Nodes ask for the rumor. The first positions are nodes that spread it.
   *
   * @param isNew true if the callers did not know the rumor at the start of the round
   * @param skipping how many of the first callers hold those positions, and must skip their own
   * @returns the number of callers that received it
   */
  #pull(callers: number, isNew: boolean, skipping = 0): number {
    const { fanout } = this.#options;
    if (!this.#stop && callers > MANY) return this.#pullMany(callers, skipping > 0);
    let informed = 0;
    for (let caller = 0; caller < callers; caller++) {
      let isInformed = false;
      for (let i = 0; i < fanout; i++) {
        const drawn = this.#random.float() * this.#contactLimit;
        const contact = caller < skipping && drawn >= caller ? drawn + 1 : drawn;
        if (contact >= this.#spreading) continue;
        const arrives = this.#arrives();
        if (arrives) isInformed = true;
        this.#messages++;
        if (this.#stop) this.#count(this.#stop, Math.floor(contact), arrives, isNew);
      }
      if (isInformed) informed++;
    }
    return informed;
  }

  /** The same for many callers, if no stop rule needs to know which node answered. */
  #pullMany(callers: number, isSkipping: boolean): number {
    const { fanout, loss } = this.#options;
    const answered = (this.#spreading - Number(isSkipping)) / this.#contactLimit;
    this.#messages += binomial(callers * fanout, answered, this.#random);
    let missed = 1;
    for (let i = 0; i < fanout; i++) missed *= 1 - answered * (1 - loss);
    return binomial(callers, 1 - missed, this.#random);
  }

  #arrives(): boolean {
    const { loss } = this.#options;
    return loss === 0 || this.#random.float() >= loss;
  }

  /** Counts a transmission and its reply. */
  #count(stop: StopProgress, sender: number, arrives: boolean, isUseful: boolean): void {
    stop.countSent(sender);
    if (arrives && this.#arrives()) stop.countReply(sender, isUseful);
  }

  /** Removes the nodes that stop spreading. The others move up. */
  #applyStopRule(stop: StopProgress): void {
    let count = 0;
    for (let node = 0; node < this.#spreading; node++) {
      if (stop.endRound(node, this.#random)) stop.move(node, count++);
    }
    this.#spreading = count;
  }
}
