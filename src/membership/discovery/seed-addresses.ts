/** The addresses through which a node looks for its cluster: its seeds, and members it knew. */
import type { Address } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';

export class SeedAddresses {
  readonly #list: MemberList;
  /** Never includes this node. */
  seeds: ReadonlySet<Address> = NO_ADDRESSES;
  /** True while a source may still add seeds. */
  awaitsSeeds: boolean;
  /** Saved addresses, until a seed accepts this node. */
  previous: ReadonlySet<Address> = NO_ADDRESSES;
  #previousUntilMs = -Infinity;

  constructor(list: MemberList) {
    this.#list = list;
    this.awaitsSeeds = list.config.awaitsSeeds;
  }

  /** True if there are seeds, resolved or not. */
  get hasSeeds(): boolean {
    return this.seeds.size > 0 || this.awaitsSeeds;
  }

  all(): Set<Address> {
    return new Set([...this.seeds, ...this.previous]);
  }

  /** Addresses at which a live member should be; the reconnector tries the missing ones. */
  expected(now: number): Set<Address> {
    return now < this.#previousUntilMs ? this.all() : new Set(this.seeds);
  }

  add(env: MembershipEnv, seeds: readonly Address[]): void {
    if (seeds.length > 0) this.replace(env, [...this.seeds, ...seeds]);
  }

  /** Returns the new ones. */
  replace(env: MembershipEnv, seeds: readonly Address[]): Address[] {
    const before = this.seeds;
    this.seeds = this.#withoutOwn(env, seeds);
    return [...this.seeds].filter((seed) => !before.has(seed));
  }

  /** Call it when this node has another address, which may be that of a seed. */
  excludeOwn(env: MembershipEnv): void {
    this.replace(env, [...this.seeds]);
  }

  addPrevious(env: MembershipEnv, addresses: Iterable<Address>, untilMs: number): void {
    this.#previousUntilMs = untilMs;
    this.previous = this.#withoutOwn(env, [...this.previous, ...addresses]);
  }

  forgetPrevious(): void {
    this.previous = NO_ADDRESSES;
  }

  #withoutOwn(env: MembershipEnv, addresses: readonly Address[]): ReadonlySet<Address> {
    const own = this.#list.book.addressOf(env.self);
    return new Set(addresses.filter((address) => address !== own));
  }
}

/** Shared, because in a large simulation each empty set would cost memory. */
const NO_ADDRESSES: ReadonlySet<Address> = new Set();
