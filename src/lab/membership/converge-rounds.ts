/**
 * Rounds until every node knows every node, by a model: each node is a bit set of the nodes that it
 * knows. It follows the `heartbeat` design without failures, a thousand times faster.
 */
import { Xoshiro128, type Random } from '../../core/index.ts';
import type { HeartbeatMode } from '../../systems/heartbeat/config.ts';
import { TraceHash } from '../../sim/engine/trace-hash.ts';
import { drawPeers } from './draw-peers.ts';

export interface ConvergeRoundsOptions {
  readonly mode: HeartbeatMode;
  readonly nodes: number;
  readonly fanout: number;
  /** Fraction of messages lost, 0 … 1. */
  readonly loss: number;
  readonly seed: number;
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
  /** False if some node did not know all others after {@link ROUNDS_MAX} rounds. */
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
  /** Bits for each node, `#words` words each. */
  readonly #known: Uint32Array;
  readonly #words: number;
  /** Number of nodes that each node knows, itself included. */
  readonly #counts: Uint32Array;
  /** Lists and their lengths as nodes send them. In step, copies from the start of the round. */
  #sent: { readonly known: Uint32Array; readonly counts: Uint32Array };
  #complete = 0;
  #messages = 0;
  #entries = 0;

  constructor(options: ConvergeRoundsOptions & Assumptions) {
    const { nodes, peers, seed } = options;
    this.#options = options;
    this.#random = new Xoshiro128(seed, 'converge');
    this.#words = Math.ceil(nodes / 32);
    this.#known = new Uint32Array(nodes * this.#words);
    this.#counts = new Uint32Array(nodes);
    this.#sent = { known: this.#known, counts: this.#counts };
    const drawn = peers === undefined ? undefined : drawPeers(nodes, peers, seed);
    for (let node = 0; node < nodes; node++) {
      for (const other of new Set([node, ...(drawn?.[node] ?? [0])])) this.#add(node, other);
    }
  }

  run(): ConvergeRoundsResult {
    const { nodes, isInStep = false } = this.#options;
    // Each node has its own phase, and gossips in the same order in each round.
    const phases = Float64Array.from({ length: nodes }, () => this.#random.float()).sort();
    const order = this.#randomOrder();
    for (let round = 0; round < ROUNDS_MAX; round++) {
      if (isInStep) this.#sent = { known: this.#known.slice(), counts: this.#counts.slice() };
      for (let turn = 0; turn < nodes; turn++) {
        if (this.#isConverged) return this.#result(round, turn, phases);
        this.#gossip(order[turn]!);
      }
    }
    return this.#result(ROUNDS_MAX, 0, phases);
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
    this.#hash.add(this.#messages, node, 0, targets[0] ?? -1, this.#counts[node]!);
  }

  /** Returns false if the message is lost. A request names only its sender. */
  #send(from: number, to: number, isRequest = false): boolean {
    this.#messages++;
    this.#entries += isRequest ? 1 : this.#sent.counts[from]!;
    if (this.#random.float() < this.#options.loss) return false;
    if (!isRequest) this.#merge(from, to);
    else if (!this.#knows(to, from)) this.#add(to, from);
    return true;
  }

  #merge(from: number, to: number): void {
    const [known, sent] = [this.#known, this.#sent.known];
    if (this.#counts[to] === this.#options.nodes) return;
    const source = from * this.#words;
    const target = to * this.#words;
    let added = 0;
    for (let i = 0; i < this.#words; i++) {
      const news = sent[source + i]! & ~known[target + i]!;
      if (news === 0) continue;
      known[target + i]! |= news;
      added += bitCount(news);
    }
    this.#count(to, added);
  }

  #targetsOf(node: number): number[] {
    const { fanout, nodes } = this.#options;
    const others = this.#sent.counts[node]! - 1;
    if (others <= Math.max(fanout, nodes / SPARSE)) {
      const all = this.#othersOf(node);
      for (let i = 0; i < Math.min(fanout, others); i++) {
        const j = i + this.#random.below(others - i);
        [all[i], all[j]] = [all[j]!, all[i]!];
      }
      return all.slice(0, fanout);
    }
    const targets: number[] = [];
    while (targets.length < fanout) {
      const target = this.#random.below(nodes);
      if (
        target !== node &&
        this.#knows(node, target, this.#sent.known) &&
        !targets.includes(target)
      )
        targets.push(target);
    }
    return targets;
  }

  #othersOf(node: number): number[] {
    const others: number[] = [];
    for (let i = 0; i < this.#words; i++) {
      let bits = this.#sent.known[node * this.#words + i]!;
      while (bits !== 0) {
        const bit = 31 - Math.clz32(bits);
        bits ^= 1 << bit;
        if (32 * i + bit !== node) others.push(32 * i + bit);
      }
    }
    return others;
  }

  #knows(node: number, other: number, known = this.#known): boolean {
    return ((known[node * this.#words + (other >>> 5)]! >>> (other & 31)) & 1) === 1;
  }

  #add(node: number, other: number): void {
    this.#known[node * this.#words + (other >>> 5)]! |= 1 << (other & 31);
    this.#count(node, 1);
  }

  #count(node: number, added: number): void {
    this.#counts[node]! += added;
    if (added > 0 && this.#counts[node] === this.#options.nodes) this.#complete++;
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

function bitCount(word: number): number {
  let count = word - ((word >>> 1) & 0x55555555);
  count = (count & 0x33333333) + ((count >>> 2) & 0x33333333);
  return (((count + (count >>> 4)) & 0x0f0f0f0f) * 0x01010101) >>> 24;
}

/** Two minutes for the design, which gossips every 500 ms. */
export const ROUNDS_MAX = 240;
/** A node that knows fewer than one in 16 nodes lists them, instead of trying random ones. */
const SPARSE = 16;
