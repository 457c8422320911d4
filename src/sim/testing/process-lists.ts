/** The lists of processes that locks need, in a simulated world. */
import type { Address } from '../../core/index.ts';
import { settleMsOf, type ProcessList } from '../../features/locks/contract/process-list.ts';
import type { ListedProcess } from '../../features/missing/known-process.ts';
import { isGuest } from '../../membership/members/guest.ts';
import type { SimulatedNodeInstance } from './simulated-node-instance.ts';

/** The seed of a node that discovers the others. It resolves to all such nodes of its cluster. */
export const DISCOVERED_SEED = 'discovered.invalid';

/** The nodes of a world that discover each other. */
export class Registry {
  /** The name of the cluster of each node. */
  readonly #clusters = new Map<SimulatedNodeInstance, string>();

  add(instance: SimulatedNodeInstance, cluster: string): void {
    this.#clusters.set(instance, cluster);
  }

  /** Addresses of the nodes that have not ended, also of paused and unreachable ones. */
  addressesOf(cluster: string): Address[] {
    const addresses: Address[] = [];
    for (const [instance, own] of this.#clusters) {
      const { address } = instance;
      if (address === undefined) this.#clusters.delete(instance);
      else if (own === cluster) addresses.push(address);
    }
    return addresses;
  }

  /** The nodes that have not ended, without guests, as entries that are renewed all the time. */
  entriesOf(cluster: string, version: string, reader: SimulatedNodeInstance): ListedProcess[] {
    const ownIndex = [...this.#clusters.keys()].indexOf(reader);
    return [...this.#clusters].flatMap(([{ address, protocol }, own], index) => {
      if (own !== cluster || address === undefined || isGuest(protocol.self)) return [];
      const { nodeId } = protocol.self;
      return [{ address, nodeId, version, expiryMs: Infinity, isEarlier: index < ownIndex }];
    });
  }

  /** True if a node that is no guest has this address. */
  runsAt(address: Address, cluster: string): boolean {
    return [...this.#clusters].some(
      ([node, own]) => own === cluster && node.address === address && !isGuest(node.protocol.self),
    );
  }

  /** @param staleMs the option `seedsStaleMs`. The list is never stale, but a founding waits. */
  listOf(cluster: string, staleMs: number | undefined): ProcessList {
    return {
      settleMs: staleMs === undefined ? 0 : settleMsOf(staleMs),
      mayVote: true,
      addresses: () => this.addressesOf(cluster),
      listedForMs: () => Infinity,
      problem: undefined,
    };
  }
}

/** The seeds of a node. Names of machines count as their addresses, and only seeds vote. */
export class SeedList implements ProcessList {
  readonly isFixed = true;
  readonly settleMs: number;
  readonly #resolve: () => readonly (Address | undefined)[];
  readonly #own: () => Address | undefined;

  constructor(
    resolve: () => readonly (Address | undefined)[],
    own: () => Address | undefined,
    staleMs = 0,
  ) {
    this.settleMs = settleMsOf(staleMs);
    this.#resolve = resolve;
    this.#own = own;
  }

  get mayVote(): boolean {
    const own = this.#own();
    return own !== undefined && this.#resolve().includes(own);
  }

  get problem(): string | undefined {
    return this.addresses().length > 0
      ? undefined
      : 'a seed does not match any machine: start all seeds';
  }

  addresses(): readonly Address[] {
    const addresses = this.#resolve();
    return addresses.every((address) => address !== undefined) ? [...new Set(addresses)] : [];
  }

  listedForMs(): number {
    return Infinity;
  }
}
