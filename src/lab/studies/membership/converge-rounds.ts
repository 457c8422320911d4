/**
 * Rounds until every node knows every node, by a model: each node is a bit set of the nodes that it
 * knows. It follows the `heartbeat` design without failures, but much faster.
 */
import { Xoshiro128, type Random } from '../../../core/index.ts';
import type { HeartbeatMode } from '../../../systems/heartbeat/config.ts';
import { TraceHash } from '../../../sim/engine/trace-hash.ts';
import { BitMatrix } from './bit-matrix.ts';
import { drawPeers } from '../../designs/draw-peers.ts';

export interface ConvergeRoundsOptions {
  readonly mode: HeartbeatMode;
  readonly nodes: number;
  readonly fanout: number;
  /** Fraction of messages lost, 0 … 1. */
  readonly loss: number;
  readonly seed: number;
  /** Time limit in rounds, which may be a fraction. Default: 240. */
  readonly roundsMax?: number | undefined;
}

/** Assumptions in which programs for this experiment differ. */
interface Assumptions {
  /** Number of random others that each node knows at first. Default: all know the first node. */
  readonly peers?: number | undefined;
  /** True if lists arrive at the end of the round, so that news travels one hop in a round. */
  readonly isInStep?: boolean;
  /** Number of complete lists that ends the run. Default: all. */
  readonly completeMin?: number;
}

export interface ConvergeRoundsResult {
  /** False if some node did not know all others within the time limit. */
  readonly converged: boolean;
  /** Rounds that any node had begun when the last list was complete. */
  readonly rounds: number;
  /** The same with the share of the last round. */
  readonly time: number;
  readonly messages: number;
  /** Members in all messages. */
  readonly entries: number;
  readonly traceHash: string;
}

export function convergeRounds(options: ConvergeRoundsOptions & Assumptions): ConvergeRoundsResult {
  return new MemberBits(options).run();
}

class MemberBits {
  readonly #options: ConvergeRoundsOptions & Assumptions;
  readonly #random: Random;
  readonly #hash = new TraceHash();
  /** One row per node: the nodes that it knows, itself included. */
  readonly #known: BitMatrix;
  /** The lists as nodes send them. In step, a copy from the start of the round. */
  readonly #sent: BitMatrix;
  /** The longest that each list can get. */
  readonly #countsMax: Int32Array;
  #complete = 0;
  #messages = 0;
  #entries = 0;

  constructor(options: ConvergeRoundsOptions & Assumptions) {
    const { nodes, loss, peers, seed, isInStep = false } = options;
    this.#options = options;
    this.#random = new Xoshiro128(seed, 'converge');
    this.#known = new BitMatrix(nodes);
    this.#sent = isInStep ? new BitMatrix(nodes) : this.#known;
    const lists =
      peers === undefined
        ? Array.from({ length: nodes }, () => [0])
        : drawPeers(nodes, peers, seed);
    for (const [node, others] of lists.entries()) {
      for (const other of [node, ...others]) this.#known.add(node, other);
      if (this.#known.count(node) === nodes) this.#complete++;
    }
    this.#countsMax =
      loss < 1
        ? componentSizes(lists)
        : Int32Array.from(lists, (_, node) => this.#known.count(node));
  }

  run(): ConvergeRoundsResult {
    const { nodes, isInStep = false, roundsMax = ROUNDS_MAX } = this.#options;
    // Each node has its own phase, and gossips in the same order in each round.
    const phases = Float64Array.from({ length: nodes }, () => this.#random.float()).sort();
    const order = this.#randomOrder();
    for (let round = 0; round < roundsMax; round++) {
      if (isInStep) this.#sent.copyFrom(this.#known);
      const isStuck = order.every((node) => !this.#canLearn(node));
      const [messages, entries] = [this.#messages, this.#entries];
      for (let turn = 0; turn < nodes; turn++) {
        if (this.#isConverged) return this.#result(round, turn, phases);
        if (round + phases[turn]! > roundsMax) return this.#result(round, turn, phases);
        this.#gossip(order[turn]!);
      }
      if (isStuck && round + 1 < roundsMax) {
        // No list can change any more, so extrapolate this round's traffic to the remaining ones.
        this.#messages = messages + (this.#messages - messages) * (roundsMax - round);
        this.#entries = entries + (this.#entries - entries) * (roundsMax - round);
        break;
      }
    }
    return this.#result(Math.ceil(roundsMax), 0, phases);
  }

  get #isConverged(): boolean {
    return this.#complete >= (this.#options.completeMin ?? this.#options.nodes);
  }

  /** `turn`: number of nodes that have started the round after `round` rounds. */
  #result(round: number, turn: number, phases: Float64Array): ConvergeRoundsResult {
    const { nodes } = this.#options;
    const lastPhase = turn > 0 ? phases[turn - 1]! : round > 0 ? phases[nodes - 1]! - 1 : 0;
    return {
      converged: this.#isConverged,
      rounds: round + (turn > 0 ? 1 : 0),
      time: round + lastPhase,
      messages: this.#messages,
      entries: this.#entries,
      traceHash: this.#hash.toString(),
    };
  }

  /** Sends the list of a node to random nodes that it knows. They answer with theirs. */
  #gossip(node: number): void {
    const { mode } = this.#options;
    const targets = this.#targetsOf(node);
    const reached = targets.filter((target) => this.#send(node, target, mode === 'pull'));
    if (mode !== 'push') for (const target of reached) this.#send(target, node);
    this.#hash.add(this.#messages, node, 0, targets[0] ?? -1, this.#known.count(node));
  }

  /** Returns false if the message is lost. A request names only its sender. */
  #send(from: number, to: number, isRequest = false): boolean {
    this.#messages++;
    this.#entries += isRequest ? 1 : this.#sent.count(from);
    if (this.#random.float() < this.#options.loss) return false;
    if (!this.#canLearn(to)) return true;
    if (isRequest) this.#known.add(to, from);
    else this.#known.addRow(to, this.#sent, from);
    if (this.#known.count(to) === this.#options.nodes) this.#complete++;
    return true;
  }

  #canLearn(node: number): boolean {
    return this.#known.count(node) < this.#countsMax[node]!;
  }

  #targetsOf(node: number): number[] {
    const { fanout, nodes } = this.#options;
    const others = this.#sent.count(node) - 1;
    if (others <= Math.max(fanout, nodes / SPARSE)) {
      const all = this.#sent.othersIn(node);
      for (let i = 0; i < Math.min(fanout, others); i++) {
        const j = i + this.#random.below(others - i);
        [all[i], all[j]] = [all[j]!, all[i]!];
      }
      return [...all.subarray(0, fanout)];
    }
    const targets: number[] = [];
    while (targets.length < fanout) {
      const target = this.#random.below(nodes);
      if (target !== node && this.#sent.has(node, target) && !targets.includes(target))
        targets.push(target);
    }
    return targets;
  }

  #randomOrder(): Uint32Array {
    const order = Uint32Array.from({ length: this.#options.nodes }, (_, node) => node);
    for (let i = order.length - 1; i > 0; i--) {
      const j = this.#random.below(i + 1);
      [order[i], order[j]] = [order[j]!, order[i]!];
    }
    return order;
  }
}

/**
 * Returns the size of each node's connected component, using union-find. Links count in both
 * directions, because every message names its sender.
 */
function componentSizes(lists: readonly (readonly number[])[]): Int32Array {
  const parents = Int32Array.from(lists.keys());
  const rootOf = (node: number): number => {
    let at = node;
    for (; parents[at] !== at; at = parents[at]!) parents[at] = parents[parents[at]!]!;
    return at;
  };
  for (const [node, others] of lists.entries()) {
    for (const other of others) parents[rootOf(node)] = rootOf(other);
  }
  const roots = Int32Array.from(lists.keys(), rootOf);
  const sizes = new Int32Array(lists.length);
  for (const root of roots) sizes[root]!++;
  return roots.map((root) => sizes[root]!);
}

/** Two minutes for the design, which gossips every 500 ms. */
export const ROUNDS_MAX = 240;
/** A node that knows fewer than one in 16 nodes lists them, instead of trying random ones. */
const SPARSE = 16;
