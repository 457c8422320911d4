/**
 * The seeds as the list of processes that locks need.
 *
 * IP addresses are a list, and only the nodes at them vote. Names are one only if the operator
 * declares it with `seedsStaleMs`, because DNS does not say whether it omits a process.
 */
import type { CheckedOptions } from '../../cluster/options/join-cluster-options.ts';
import { parseSeed } from '../../cluster/options/seed.ts';
import { formatAddress, type Address } from '../../core/index.ts';
import type { NoProcessList, ProcessList } from '../../features/locks/contract/process-list.ts';
import { SETTLE_MARGIN_MS, settleMsOf } from '../../features/locks/contract/process-list.ts';
import type { SeedLookup } from './seed-lookup.ts';

/** The running instance, as far as the list depends on it. */
export interface ListedNode {
  /** Advertised address, without `tcp://`. Undefined before the sockets are open. */
  readonly place: Address | undefined;
  /** Time since which the node has its port. */
  readonly portSinceMs: number;
  /** True if it has the fixed port of `bind`. A name cannot be expected to show another port. */
  readonly ownsPort: boolean;
}

export function processListOf(
  seeds: readonly string[],
  staleMs: CheckedOptions['seedsStaleMs'],
  lookup: SeedLookup,
  node: ListedNode,
): ProcessList | NoProcessList {
  if (seeds.length === 0) return { refusal: NO_SEEDS };
  const settleMs = settleMsOf(staleMs ?? 0);
  const addresses = seeds.map(literalAddress);
  if (addresses.every((address) => address !== undefined)) {
    return new FixedList([...new Set(addresses)], settleMs, node);
  }
  if (staleMs !== undefined) return new ResolvedList(lookup, staleMs, settleMs, node);
  const name = seeds[addresses.indexOf(undefined)];
  return {
    refusal:
      `${name} may omit a process: if it lists every process from startup to exit, ready or ` +
      'not, with at most 30 s of lag, set HEARSAY_JOIN_STALE=30s (if you use `name`, set ' +
      '`seedsStaleMs`)',
  };
}

class FixedList implements ProcessList {
  readonly isFixed = true;
  readonly problem = undefined;
  readonly settleMs: number;
  readonly #addresses: readonly Address[];
  readonly #node: ListedNode;

  constructor(addresses: readonly Address[], settleMs: number, node: ListedNode) {
    this.#addresses = addresses;
    this.settleMs = settleMs;
    this.#node = node;
  }

  get mayVote(): boolean {
    const { place } = this.#node;
    return place !== undefined && this.#addresses.includes(place);
  }

  addresses(): readonly Address[] {
    return this.#addresses;
  }

  listedForMs(): number {
    return Infinity;
  }
}

class ResolvedList implements ProcessList {
  readonly settleMs: number;
  readonly #lookup: SeedLookup;
  readonly #staleMs: number;
  readonly #node: ListedNode;

  constructor(lookup: SeedLookup, staleMs: number, settleMs: number, node: ListedNode) {
    this.#lookup = lookup;
    this.#staleMs = staleMs;
    this.settleMs = settleMs;
    this.#node = node;
  }

  /**
   * A new process counts as listed for as long as the name may lag. If the name never shows it, it
   * stops voting before others can found without it.
   */
  get mayVote(): boolean {
    const { ownsPort, place, portSinceMs } = this.#node;
    if (place !== undefined && this.#lookup.shows(place)) return true;
    return ownsPort && this.#lookup.now() - portSinceMs < this.#staleMs;
  }

  get problem(): string | undefined {
    const { failure, names, tookMs } = this.#lookup;
    const { ownsPort, place } = this.#node;
    if (failure !== undefined) return unresolvedText(failure);
    if (tookMs > AGE_MS_MAX / 2) {
      const limit = `locks need the result within ${AGE_MS_MAX / 2} ms: check the DNS server`;
      return `resolving ${names} takes ${Math.round(tookMs)} ms, but ${limit}`;
    }
    if (place === undefined || !ownsPort || this.#lookup.shows(place)) return undefined;
    return notListedText(names, place);
  }

  /** Starts the lookup for the next call. So DNS has load only while there is no leader. */
  addresses(): readonly Address[] {
    const lookup = this.#lookup;
    const ageMs = lookup.now() - lookup.askedMs;
    if (ageMs > REFRESH_MS) void lookup.refresh();
    return ageMs <= AGE_MS_MAX && lookup.failure === undefined ? lookup.addresses : [];
  }

  lastKnown(): readonly Address[] {
    return this.#lookup.addresses;
  }

  listedForMs(): number {
    return Infinity;
  }
}

export function unresolvedText(failure: string): string {
  return `${failure}: check the name and its DNS server, and make sure it lists unready processes`;
}

export function notListedText(names: string, place: Address): string {
  return (
    `${names} does not list this node at ${place}: use a name that resolves to every process; ` +
    'in Kubernetes, a Service with clusterIP: None and publishNotReadyAddresses: true'
  );
}

/** Returns undefined for a name or a file. */
function literalAddress(text: string): Address | undefined {
  const seed = parseSeed(text);
  return seed?.type === 'host' ? formatAddress(seed.host, seed.port) : undefined;
}

const NO_SEEDS =
  'this node has no seeds, so it cannot discover all processes: use the same `seeds` on every ' +
  'member, including the first, or call joinCluster without `name`';
const AGE_MS_MAX = SETTLE_MARGIN_MS / 2;
/** A poll and its vote share one lookup. */
const REFRESH_MS = 200;
