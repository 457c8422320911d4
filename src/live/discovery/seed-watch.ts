/** Warns if a node and the processes that its seeds show don't end up in one cluster. */
import type { CheckedOptions } from '../../cluster/options/join-cluster-options.ts';
import { BoundedMap, familyOf, ipOf, withoutStream } from '../../core/index.ts';
import type { Address, ErrorCode, NodeId } from '../../core/index.ts';
import type { LiveHost } from '../advertised-address.ts';
import { notListedText, unresolvedText, type ListedNode } from './seed-list.ts';
import type { SeedLookup } from './seed-lookup.ts';

export interface SeedWatchOptions extends Pick<
  CheckedOptions,
  'cluster' | 'logger' | 'seedsStaleMs'
> {
  readonly host: LiveHost;
  readonly lookup: SeedLookup;
  readonly node: ListedNode;
  /** Address of the sibling that has the port of the seeds. Undefined if this node has it. */
  readonly ownerAddress: () => Address | undefined;
  /** Called with the addresses of each answer. */
  readonly onListed: (addresses: readonly Address[]) => void;
}

/** Runs until its host stops. */
export class SeedWatch {
  readonly #options: SeedWatchOptions;
  /** The listed address at which each instance has answered. */
  readonly #answeredAt = new BoundedMap<NodeId, Address>(ANSWERS_MAX);
  /** Listed addresses without a member at which a node of another cluster has answered. */
  #foreign = new Set<Address>();
  #trouble: { readonly code: ErrorCode; readonly sinceMs: number; isTold: boolean } | undefined;

  constructor(options: SeedWatchOptions) {
    const { host, lookup } = options;
    this.#options = options;
    host.on((event) => {
      if (event.type === 'introduced' && lookup.shows(withoutStream(event.address))) {
        this.#answeredAt.setNewest(event.nodeId, event.address);
      } else if (event.type === 'rejected' && event.reason === 'wrong-cluster') {
        if (lookup.shows(event.source)) this.#foreign.add(event.source);
      }
    });
    lookup.onAnswer = () => this.#handleAnswer();
  }

  #handleAnswer(): void {
    const { host, lookup, onListed } = this.#options;
    if (host.isStopped) return;
    onListed(lookup.addresses);
    // A join reports the problems of its seeds itself.
    if (!host.protocol.progress.hasJoined) return;
    const members = new Map<NodeId, Address>();
    for (const { nodeId, address } of host.protocol.allMembers(true)) {
      members.set(nodeId, withoutStream(address));
    }
    const strangers = this.#strangers(new Set(members.values()));
    this.#foreign = new Set(strangers.filter((address) => this.#foreign.has(address)));
    this.#report(this.#findTrouble(members, strangers));
  }

  #strangers(known: ReadonlySet<Address>): Address[] {
    const { lookup, ownerAddress } = this.#options;
    const wanted = new Set([...lookup.addresses, ownerAddress() ?? []].flat());
    return [...wanted].filter((address) => !known.has(withoutStream(address)));
  }

  #findTrouble(
    members: ReadonlyMap<NodeId, Address>,
    strangers: readonly Address[],
  ): Trouble | undefined {
    const { lookup, node, ownerAddress, seedsStaleMs = STALE_MS_DEFAULT } = this.#options;
    const { failure, names } = lookup;
    const afterMs = seedsStaleMs + GRACE_MS;
    if (failure !== undefined) {
      const text = unresolvedText(failure);
      return { code: 'SEEDS_UNRESOLVED', text, afterMs: Math.min(afterMs, UNRESOLVED_MS) };
    }
    const owner = ownerAddress();
    const place = withoutStream(owner ?? node.place ?? '');
    const isExpected = owner !== undefined || node.ownsPort;
    if (isExpected && !lookup.shows(place)) {
      const text = notListedText(names, place);
      return { code: 'NOT_LISTED', text, afterMs: this.#isForwarded(members) ? GRACE_MS : afterMs };
    }
    const [foreign] = [...this.#foreign].filter((address) => address !== owner);
    if (foreign !== undefined) {
      const text =
        `${names} lists ${foreign}, which is not in the cluster ${this.#options.cluster}: use ` +
        'the same HEARSAY_CLUSTER or the same spelling of HEARSAY_JOIN on all processes, or ' +
        'remove the other application from this list';
      return { code: 'JOIN_TIMEOUT', text, afterMs };
    }
    if (owner !== undefined && strangers.includes(owner)) {
      const advice = 'use a different port for this application, as in HEARSAY_JOIN=name:7947';
      const text = `another program is listening on ${place}: ${advice}`;
      return { code: 'PORT_IN_USE', text, afterMs };
    }
    const others = lookup.addresses.length - (isExpected ? 1 : 0);
    if (strangers.length === 0 || strangers.length < others) return undefined;
    const text =
      `no member found at any other address of ${names}, such as ${strangers[0]}: open the ` +
      'port for UDP and TCP, and use the same secret and cluster name on all processes';
    // A container is listed before its process listens.
    return { code: 'JOIN_TIMEOUT', text, afterMs: 2 * afterMs };
  }

  /** True if a listed address has led to a member with another IP, as that of a Service does. */
  #isForwarded(members: ReadonlyMap<NodeId, Address>): boolean {
    return [...members].some(([nodeId, address]) => {
      const listed = this.#answeredAt.get(nodeId) ?? address;
      return familyOf(listed) === familyOf(address) && ipOf(listed) !== ipOf(address);
    });
  }

  /** Warns once of a trouble that lasts. */
  #report(trouble: Trouble | undefined): void {
    const { logger, lookup } = this.#options;
    if (trouble === undefined) {
      if (this.#trouble?.isTold)
        logger?.info(`the cluster is now reachable through ${lookup.names}`);
      this.#trouble = undefined;
      return;
    }
    const { afterMs, code, text } = trouble;
    const now = lookup.now();
    if (this.#trouble?.code !== code) this.#trouble = { code, sinceMs: now, isTold: false };
    if (this.#trouble.isTold || now - this.#trouble.sinceMs < afterMs) return;
    this.#trouble.isTold = true;
    if (logger === undefined) process.emitWarning(text, { type: 'HearsayWarning', code });
    else logger.warn(`${code}: ${text}`);
  }
}

interface Trouble {
  readonly code: ErrorCode;
  readonly text: string;
  /** A sound deploy can show it for this long. */
  readonly afterMs: number;
}

const ANSWERS_MAX = 64;
/** The time for which the DNS of Kubernetes caches an answer. */
const STALE_MS_DEFAULT = 30_000;
/** A misspelled name should show soon. */
const UNRESOLVED_MS = 10_000;
/** Time for a platform to change its records. */
const GRACE_MS = 5000;
