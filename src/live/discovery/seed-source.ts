/**
 * Discovery by seeds: their list for the locks, and the port that several processes share.
 *
 * A name shows one address for a container, with one port. The process that has this port is listed
 * and votes. Its siblings listen on any port, and one takes the listed port when it is free.
 */
import { setTimeout as wait } from 'node:timers/promises';
import type { CheckedOptions } from '../../cluster/options/join-cluster-options.ts';
import type { Source } from '../../cluster/discovery/source.ts';
import type { ResolvedSeeds } from '../../cluster/platform.ts';
import { familyOf, formatAddress, ipOf, isStreamed, portOf, streamed } from '../../core/index.ts';
import { withoutStream, type Address } from '../../core/index.ts';
import type { NoProcessList, ProcessList } from '../../features/locks/contract/process-list.ts';
import { AdvertisedAddress, type LiveHost } from '../advertised-address.ts';
import { closeSockets, openSockets, type Bind } from '../net/sockets.ts';
import { withAllAddresses } from './all-addresses.ts';
import { createNameResolver, resolveByServers, withOneFamily } from './name-resolver.ts';
import { processListOf, type ListedNode } from './seed-list.ts';
import { SeedLookup } from './seed-lookup.ts';
import { SeedWatch } from './seed-watch.ts';
import { Seeds, type OnFound } from './seeds.ts';

export class SeedSource implements ListedNode {
  readonly advertised: AdvertisedAddress;
  readonly processes: ProcessList | NoProcessList;
  portSinceMs = -Infinity;
  readonly #options: CheckedOptions;
  readonly #binds: readonly Bind[];
  /** True if the seeds are meant to show all processes. */
  readonly #isList: boolean;
  readonly #lookup: SeedLookup;
  #host: LiveHost | undefined;

  /** @param isDiscovering true for a node that uses discovery */
  constructor(options: CheckedOptions, binds: readonly Bind[], isDiscovering: boolean) {
    const { dns, seeds, seedsStaleMs } = options;
    const families = binds.map(({ ip }) => familyOf(formatAddress(ip, 1) ?? ''));
    const resolver = createNameResolver(dns);
    const names = withOneFamily(resolver);
    this.#options = options;
    this.#binds = binds;
    this.#isList = seeds.length > 0 && (isDiscovering || seedsStaleMs !== undefined);
    const lenient = new Seeds({ names: this.#isList ? names : resolver, families });
    this.advertised = new AdvertisedAddress(options, binds[0]?.ip ?? '', lenient, this.#isList);
    const whole = dns.length > 0 ? names : withAllAddresses(names, resolveByServers);
    this.#lookup = new SeedLookup(seeds, new Seeds({ names: whole, families, isStrict: true }));
    this.processes = processListOf(seeds, seedsStaleMs, this.#lookup, this);
  }

  get place(): Address | undefined {
    return this.#host && withoutStream(this.#host.address);
  }

  get ownsPort(): boolean {
    const [bound] = this.#host?.places ?? [];
    return bound !== undefined && portOf(bound) === this.#port;
  }

  /** Watches the address, the seeds and the port until the host stops. */
  follow(host: LiveHost): void {
    this.advertised.follow(host);
    this.#host = host;
    this.portSinceMs = this.#lookup.now();
    if (!this.#isList) return;
    void new SeedWatch({
      ...this.#options,
      host,
      lookup: this.#lookup,
      node: this,
      ownerAddress: () => (this.#isSibling ? this.#listedAddress(host) : undefined),
      onListed: (addresses) => this.advertised.takeListedIp(addresses),
    });
    if (this.#isSibling) void this.#takePortWhenFree(host);
  }

  /** After the join, the node shares the lookups of the locks, which accept no partial answer. */
  async resolve(seeds: readonly string[], onFound?: OnFound): Promise<ResolvedSeeds> {
    const [seed = ''] = seeds;
    const isListed = this.#isList && seeds.length === 1 && this.#options.seeds.includes(seed);
    if (isListed && this.#host?.protocol.progress.hasJoined) return this.#lookup.resolve(seed);
    return this.advertised.resolveSeeds(seeds, onFound);
  }

  /** Shows the sibling that has the listed port, because the name may not show it yet. */
  get siblingSource(): Source | undefined {
    if (!this.#isList || !this.#isSibling) return undefined;
    return {
      name: 'the process with the listed port',
      read: (report) => report({ addresses: [this.#listedAddress(this.#host!)], entries: [] }),
      waitMs: () => this.#options.resolveIntervalMs,
    };
  }

  get #port(): number {
    return this.#binds[0]?.port ?? 0;
  }

  get #isSibling(): boolean {
    return this.#port !== 0 && !this.ownsPort;
  }

  #listedAddress({ address }: LiveHost): Address {
    const place = formatAddress(ipOf(address), this.#port) ?? address;
    return isStreamed(address) ? streamed(place) : place;
  }

  async #takePortWhenFree(host: LiveHost): Promise<void> {
    const { logger, transport } = this.#options;
    for (;;) {
      await wait(TAKE_OVER_MS * (0.5 + Math.random()), undefined, { ref: false });
      if (host.isStopped) return;
      // A lasting failure shows as a listed address without a member.
      const sockets = await openSockets(this.#binds, transport).catch(() => undefined);
      if (sockets === undefined) continue;
      if (host.isStopped || host.protocol.isLeaving) return closeSockets(sockets);
      this.portSinceMs = this.#lookup.now();
      host.moveTo(sockets, this.#listedAddress(host));
      host.call((protocol, env) => protocol.changeAddress(env));
      logger?.info(`this node has taken over the listed address ${host.address}`);
      return;
    }
  }
}

/** Mean interval of the attempts. Other nodes take 2 s to miss a voter. */
const TAKE_OVER_MS = 500;
