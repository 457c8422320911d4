/** What discovery and the locks see of the processes in a simulated world. */
import type { Address } from '../../core/index.ts';
import { settleMsOf, type ProcessList } from '../../features/locks/contract/process-list.ts';
import { localWaitMs } from '../../cluster/discovery/poller.ts';
import type { Source } from '../../cluster/discovery/source.ts';
import type { Report } from '../../membership/discovery/report.ts';
import { isGuest } from '../../membership/members/guest.ts';
import type { SimulatedNodeInstance } from './simulated-node-instance.ts';

/** The nodes of a cluster that discover each other. It stands for their folder on one machine. */
export class Registry {
  /** Oldest first. */
  #nodes: readonly SimulatedNodeInstance[] = [];
  /** The same array while nothing changes. */
  #addresses: readonly Address[] = [];

  add(instance: SimulatedNodeInstance): void {
    this.#nodes = [...this.#nodes, instance];
  }

  /** Addresses of the nodes that have not ended, also of paused and unreachable ones. */
  get addresses(): readonly Address[] {
    if (this.#nodes.some(({ address }, i) => address !== this.#addresses[i] || !address)) {
      this.#nodes = this.#nodes.filter(({ address }) => address !== undefined);
      this.#addresses = this.#nodes.map(({ address }) => address!);
    }
    return this.#addresses;
  }

  /** True if a node that is no guest has this address. */
  runsAt(address: Address): boolean {
    return this.#nodes.some((node) => node.address === address && !isGuest(node.protocol.info));
  }

  /** @param wait resolves after the time that a read takes */
  sourceFor(reader: SimulatedNodeInstance, wait: () => Promise<void>): Source {
    let last: { readonly addresses: readonly Address[]; readonly report: Report } | undefined;
    let calmReads = -1;
    return {
      name: 'the other simulated processes',
      isCheap: true,
      read: async (report) => {
        const first = calmReads++ < 0 ? this.#reportFor(reader, true) : undefined;
        await wait();
        if (first !== undefined) return report(first);
        const { addresses } = this;
        if (addresses !== last?.addresses)
          [last, calmReads] = [{ addresses, report: this.#reportFor(reader, false) }, 0];
        report(last.report);
      },
      waitMs: () => localWaitMs(reader, calmReads),
    };
  }

  /** A node reads the folder right after it has entered, so it sees no later one then. */
  #reportFor(reader: SimulatedNodeInstance, isFirst: boolean): Report {
    const running = this.#nodes.filter(({ address }) => address !== undefined);
    const ownIndex = running.indexOf(reader);
    const nodes = isFirst ? running.slice(0, ownIndex + 1) : running;
    const guests = nodes.filter(({ protocol }) => isGuest(protocol.info));
    const entries = nodes.flatMap(({ address, protocol: { info } }, index) => {
      const entry = { address: address!, nodeId: info.nodeId, isEarlier: index < ownIndex };
      return isGuest(info) ? [] : [{ ...entry, accepts: true }];
    });
    const addresses = [...entries, ...guests].map(({ address }) => address!);
    return { addresses, entries, isLocal: true };
  }

  /** @param staleMs the option `seedsStaleMs`. The list is never stale, but a founding waits. */
  listOf(staleMs: number | undefined): ProcessList {
    return {
      settleMs: staleMs === undefined ? 0 : settleMsOf(staleMs),
      mayVote: true,
      addresses: () => this.addresses,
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
