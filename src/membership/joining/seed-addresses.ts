/** The addresses through which a node finds its cluster: its seeds, and members it knew before. */
import type { Address, NodeId } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';

export class SeedAddresses {
  readonly #list: MemberList;
  seeds: ReadonlySet<Address> = NO_ADDRESSES;
  /** True if seeds are configured, but their names are not resolved yet. */
  #awaitsSeeds: boolean;
  /** Saved addresses, until a seed accepts this node. */
  previous: ReadonlySet<Address> = NO_ADDRESSES;
  #previousUntilMs = -Infinity;
  /** The nodes that have answered at a seed, but advertise another address. */
  #aliases: Map<Address, NodeId> | undefined;

  constructor(list: MemberList) {
    this.#list = list;
    this.#awaitsSeeds = list.config.awaitsSeeds;
  }

  /** True if there are seeds, resolved or not. */
  get hasSeeds(): boolean {
    return this.seeds.size > 0 || this.#awaitsSeeds;
  }

  /** The resolved seeds. Undefined if one is a known member, or this node is the only one. */
  get unreachable(): Address[] | undefined {
    const { book, roster, self } = this.#list;
    const others = [...this.seeds].filter((seed) => this.#aliases?.get(seed) !== self.info.nodeId);
    if (others.length === 0) return this.#awaitsSeeds ? [] : undefined;
    const aliases = new Set(others.map((seed) => this.#aliases?.get(seed)));
    const isSeed = (slot: number): boolean => {
      const { nodeId, peer } = roster.info(slot)!;
      return this.seeds.has(book.addressOf(peer)) || aliases.has(nodeId);
    };
    return [...roster.slots()].some(isSeed) ? undefined : others;
  }

  all(): Set<Address> {
    return new Set([...this.seeds, ...this.previous]);
  }

  /** Addresses at which a live member should be; the reconnector tries the missing ones. */
  expected(now: number): Set<Address> {
    return now < this.#previousUntilMs ? this.all() : new Set(this.seeds);
  }

  /** Returns the new ones. */
  add(env: MembershipEnv, seeds: readonly Address[]): Address[] {
    return seeds.length === 0 ? [] : this.replace(env, [...this.seeds, ...seeds], false);
  }

  /** Returns the new ones. */
  replace(env: MembershipEnv, seeds: readonly Address[], awaitsSeeds: boolean): Address[] {
    const before = this.seeds;
    this.#setSeeds(this.#withoutOwn(env, seeds));
    this.#awaitsSeeds = awaitsSeeds;
    return [...this.seeds].filter((seed) => !before.has(seed));
  }

  forget(seeds: readonly Address[]): void {
    this.#setSeeds(new Set([...this.seeds].filter((seed) => !seeds.includes(seed))));
  }

  /** Call it when this node has another address, which may be that of a seed. */
  excludeOwn(env: MembershipEnv): void {
    this.#setSeeds(this.#withoutOwn(env, [...this.seeds]));
  }

  noteAlias(address: Address, nodeId: NodeId): void {
    if (this.seeds.has(address)) (this.#aliases ??= new Map()).set(address, nodeId);
  }

  addPrevious(env: MembershipEnv, addresses: Iterable<Address>, untilMs: number): void {
    this.#previousUntilMs = untilMs;
    this.previous = this.#withoutOwn(env, [...this.previous, ...addresses]);
  }

  forgetPrevious(): void {
    this.previous = NO_ADDRESSES;
  }

  #setSeeds(seeds: ReadonlySet<Address>): void {
    this.seeds = seeds;
    for (const alias of this.#aliases?.keys() ?? []) {
      if (!seeds.has(alias)) this.#aliases?.delete(alias);
    }
  }

  #withoutOwn(env: MembershipEnv, addresses: readonly Address[]): ReadonlySet<Address> {
    const own = this.#list.book.addressOf(env.self);
    return new Set(addresses.filter((address) => address !== own));
  }
}

/** Shared, because in a large simulation each empty set would cost memory. */
const NO_ADDRESSES: ReadonlySet<Address> = new Set();
