import { stopRule, type StopRule } from './stop-rule.ts';
import type { Address, Book, Peer, Random } from '../../core/index.ts';
import { randomSample } from '../random-sample.ts';
import type { RumorConfig } from './config.ts';

/** Routes to all nodes of a simulation: peer sampling without errors. */
export class AllNodes {
  readonly #book: Book;
  readonly #peers: Peer[] = [];
  readonly #positions = new Map<Address, number>();
  readonly #contacts: Peer[] = [];
  #stopRule: StopRule | undefined;

  constructor(book: Book) {
    this.#book = book;
  }

  /** Adds a node, or replaces its earlier instance. Returns its position. */
  add(peer: Peer): number {
    const address = this.#book.addressOf(peer);
    const position = this.#positions.get(address) ?? this.#peers.length;
    this.#positions.set(address, position);
    this.#peers[position] = peer;
    return position;
  }

  /** Returns the stop rule of a node. Nodes with the same rule share the object. */
  stopRuleOf({ k, stop }: RumorConfig): StopRule {
    const last = this.#stopRule;
    if (last?.name === stop && (last.k ?? k) === k) return last;
    return (this.#stopRule = stopRule(stop, k));
  }

  /**
   * Draws up to `count` different nodes other than the one at `position`. The next call reuses the
   * array.
   */
  drawOthers(position: number, count: number, random: Random): readonly Peer[] {
    const peers = this.#peers;
    const contacts = this.#contacts;
    const others = peers.length - 1;
    if (count * 2 > others) return this.#drawMost(position, count, random);
    contacts.length = count;
    for (let i = 0; i < count; i++) {
      do {
        const drawn = random.below(others);
        contacts[i] = peers[drawn < position ? drawn : drawn + 1]!;
      } while (contacts.indexOf(contacts[i]!) < i);
    }
    return contacts;
  }

  /** Draws from all nodes, with replacement. */
  drawAny(count: number, random: Random): readonly Peer[] {
    const contacts = this.#contacts;
    contacts.length = count;
    for (let i = 0; i < count; i++) contacts[i] = this.#peers[random.below(this.#peers.length)]!;
    return contacts;
  }

  #drawMost(position: number, count: number, random: Random): readonly Peer[] {
    const others = this.#peers.filter((_, other) => other !== position);
    return randomSample(others, count, random);
  }
}
