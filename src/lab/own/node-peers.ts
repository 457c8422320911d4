/** `node.peers`, `node.pickPeers` and `node.pick`. Only the first takes memory for each peer. */
import type { Random } from '../../core/index.ts';
import { randomSample } from '../../systems/random-sample.ts';
import { sampleBelow } from '../designs/draw-peers.ts';
import type { OwnConfig } from './own-config.ts';

/** 800 MB: enough for 10,000 nodes that list each other. */
const COPIED_NAMES_MAX = 1e8;

export class NodePeers {
  readonly #config: OwnConfig;
  readonly #count: number;
  #list: string[] | undefined;
  /** Number of the roster's replacements that the list has. */
  #replaced = 0;
  /** The node in each place, as far as this one is told. */
  #names: readonly string[];

  constructor(config: OwnConfig) {
    this.#config = config;
    this.#names = config.roster.names;
    this.#count = config.peers?.length ?? config.roster.names.length - 1;
  }

  /** A copy, because programs add to it and shuffle it. */
  get list(): string[] {
    if (this.#list !== undefined) return this.#list;
    const { index, peers, roster } = this.#config;
    if ((roster.copiedNames += this.#count) > COPIED_NAMES_MAX) {
      const remedy = 'use node.pickPeers(count) and node.count, or a sparse topology';
      throw new Error(`node.peers copies ${this.#count} names for every node: ${remedy}`);
    }
    return (this.#list = peers?.map((i) => this.#names[i]!) ?? this.#names.toSpliced(index, 1));
  }

  /** Puts a newcomer into the place of the node that it replaces. */
  takePlace(): void {
    const { index, name, replaces, roster } = this.#config;
    if (roster.names[index] !== replaces) return;
    roster.names[index] = name;
    roster.replaced.push([replaces!, name]);
  }

  /** Hides later replacements, because a protocol with a member list has to discover them. */
  freeze(): void {
    const { indexes, names } = this.#config.roster;
    if (indexes.size > names.length) this.#names = [...names];
  }

  /** Puts newcomers into the list. It changes in place, because programs keep it. */
  update(): void {
    const { names, replaced } = this.#config.roster;
    if (this.#names !== names) return;
    while (this.#list !== undefined && this.#replaced < replaced.length) {
      const [before, after] = replaced[this.#replaced++]!;
      const at = this.#list.indexOf(before);
      if (at >= 0 && !this.#list.includes(after)) this.#list[at] = after;
    }
    this.#replaced = replaced.length;
  }

  pickPeers(count: number, random: Random): string[] {
    if (!(count >= 0)) throw new Error('node.pickPeers needs a count, as in node.pickPeers(3)');
    const { index, peers } = this.#config;
    return sampleBelow(this.#count, Math.floor(count), random).map(
      (i) => this.#names[peers?.[i] ?? (i < index ? i : i + 1)]!,
    );
  }

  pick<T>(items: Iterable<T>, count: number, random: Random): T[] {
    if (typeof items !== 'object' || !(Symbol.iterator in Object(items)) || !(count >= 0))
      throw new Error('node.pick needs a list and a count, as in node.pick(node.peers, 3)');
    const list = this.#list as T[] | undefined;
    // Any other list may have duplicates, which must not be more likely.
    if (items !== list || list.length !== this.#count)
      return randomSample(new Set(items), Math.floor(count), random);
    return [...new Set(sampleBelow(list.length, Math.floor(count), random).map((i) => list[i]!))];
  }
}
