/**
 * Chooses the address that a node advertises, and follows its changes.
 *
 * The option `advertise` decides, or else `bind`. A node that listens on all interfaces takes its
 * address on the route to its seeds, and without seeds that of its first interface. If members send
 * nothing there, it takes the address that their connections use. Otherwise it warns. If the seeds
 * list all processes, the own address among them goes first.
 *
 * The first interface may be one that carries no traffic between the processes. So a node that has
 * reached no earlier process tries its other interfaces, and the earlier one follows by its routes.
 */
import { isIP } from 'node:net';
import type { CheckedOptions } from '../cluster/options/join-cluster-options.ts';
import type { ResolvedSeeds } from '../cluster/platform.ts';
import type { HearsayEvent, HearsayMessage } from '../cluster/protocol/features.ts';
import type { HearsayProtocol } from '../cluster/protocol/protocol.ts';
import { familyOf, formatAddress, ipOf, isLoopback, isStreamed } from '../core/index.ts';
import { HearsayError, parseHostPort, portOf, streamed, type Address } from '../core/index.ts';
import { watchNames } from './discovery/name-watch.ts';
import type { OnFound, Seeds } from './discovery/seeds.ts';
import { interfaceIps, isExternal, isOwnIp, isWildcard } from './net/interface-address.ts';
import { externalIps, reachableIp, routeIp } from './net/interface-address.ts';
import type { NetHost } from './net/net-host.ts';

export type LiveHost = NetHost<HearsayProtocol, HearsayMessage, HearsayEvent>;

export class AdvertisedAddress {
  readonly #options: CheckedOptions;
  readonly #seeds: Seeds;
  /** `0.0.0.0` or `::`, if this node chooses among its interfaces. */
  readonly #wildcard: string | undefined;
  #host: LiveHost | undefined;
  /** IP of this machine on the route to the first seed that has one. */
  #routeIp: string | undefined;
  /** True if the seeds are meant to show this node. */
  readonly #isListed: boolean;
  /** IP of this machine that the seeds show. */
  #listedIp: string | undefined;
  /** Lookups of routes run one after another, because each needs a socket. */
  #routeLookups: Promise<void> = Promise.resolve();
  /** Arrivals up to the last check. */
  #arrivalsBefore = NO_ARRIVALS;
  /** Signs that members reach this address: one per check with packets, all for a connection. */
  #signs = 0;
  /** Checks in a row with other members, but without an arrival at this address. */
  #silentChecks = 0;
  /** Checks at which an earlier process was unreachable. Infinity once this node had members. */
  #searchChecks = 0;

  /** @param bindIp of the first socket */
  constructor(options: CheckedOptions, bindIp: string, seeds: Seeds, isListed: boolean) {
    this.#options = options;
    this.#isListed = isListed;
    this.#seeds = seeds;
    this.#wildcard = options.advertise === undefined && isWildcard(bindIp) ? bindIp : undefined;
  }

  /**
   * Resolves the option `advertise`.
   *
   * @throws HearsayError ADDRESS_UNAVAILABLE
   */
  async resolve(): Promise<{ ip: string; port?: number } | undefined> {
    const { advertise: text } = this.#options;
    if (text === undefined) return undefined;
    const { host, port } = parseHostPort(text, 0) ?? { host: text, port: 0 };
    const ip = isIP(host) === 0 ? await this.#lookUp(host) : host;
    // Without a port, the host advertises the port of its socket.
    return port === 0 ? { ip } : { ip, port };
  }

  /** Returns the addresses of seeds only after this node has its address on the route to them. */
  async resolveSeeds(seeds: readonly string[], onFound?: OnFound): Promise<ResolvedSeeds> {
    if (this.#wildcard === undefined) return this.#seeds.resolve(seeds, onFound);
    const resolved = await this.#seeds.resolve(seeds, (found) => {
      if (this.#isListed) this.takeListedIp(found);
      this.#routeLookups = this.#routeLookups.then(async () => this.#findRoute(found));
      void this.#routeLookups.then(() => onFound?.(found));
    });
    await this.#routeLookups;
    return resolved;
  }

  /** Advertises the IP of this machine that these addresses show, because locks compare them. */
  takeListedIp(addresses: readonly Address[]): void {
    if (this.#wildcard === undefined) return;
    const own = new Set(interfaceIps());
    const ips = addresses.map(ipOf).filter((ip) => own.has(ip) && isExternal(ip));
    if (this.#listedIp === undefined || !ips.includes(this.#listedIp)) {
      this.#listedIp = ips[0] ?? this.#listedIp;
    }
    this.#moveToListedIp();
  }

  /** Keeps the address of a new host up to date until the host stops. */
  follow(host: LiveHost): void {
    this.#host = host;
    this.#arrivalsBefore = NO_ARRIVALS;
    this.#signs = this.#silentChecks = this.#searchChecks = 0;
    this.#moveToListedIp();
    this.#takeRouteIp();
    this.#watchName(host);
    if (this.#wildcard !== undefined && isLoopback(ipOf(host.address))) {
      this.#options.logger?.warn(noInterfaceText(this.#wildcard));
    }
    const timer = setInterval(() => {
      if (host.isStopped) return clearInterval(timer);
      if (this.#listedIp !== undefined && !isOwnIp(this.#listedIp)) this.#listedIp = undefined;
      if (this.#wildcard) this.#changeIp(host, reachableIp(this.#wildcard, ipOf(host.address)));
      this.#checkArrivals(host);
      if (this.#wildcard) this.#searchNetwork(host, this.#wildcard);
    }, CHECK_INTERVAL_MS);
    timer.unref();
  }

  async #lookUp(host: string): Promise<string> {
    const { addresses, why } = await this.#seeds.resolveOne(host);
    const [first] = addresses;
    if (first !== undefined) return ipOf(first);
    throw new HearsayError(
      'ADDRESS_UNAVAILABLE',
      `advertise: ${host} ${why ?? 'has no address'}: fix the name or use an IP address`,
    );
  }

  async #findRoute(seeds: readonly Address[]): Promise<void> {
    const family = this.#wildcard === '::' ? 6 : 4;
    const usable = seeds.filter((seed) => familyOf(seed) === family && isExternal(ipOf(seed)));
    for (const seed of usable.slice(0, ROUTES_MAX)) {
      if (this.#routeIp !== undefined) return;
      const ip = await routeIp(seed);
      if (ip !== undefined && isExternal(ip)) this.#routeIp = ip;
      this.#takeRouteIp();
    }
  }

  #moveToListedIp(): void {
    const host = this.#host;
    const ip = this.#listedIp;
    if (host?.isStopped !== false || ip === undefined || ip === ipOf(host.address)) return;
    this.#changeIp(host, ip);
    host.renewStreams();
  }

  /** A node that has members keeps its address, because they use it. */
  #takeRouteIp(): void {
    const host = this.#host;
    const ip = this.#routeIp;
    if (host?.isStopped !== false || ip === undefined || host.protocol.live > 1) return;
    this.#changeIp(host, reachableIp(this.#wildcard ?? ip, ip));
  }

  /** Changes the address of this node when the advertised host name gets a new one. */
  #watchName(host: LiveHost): void {
    const { advertise = '', resolveIntervalMs: intervalMs } = this.#options;
    const name = parseHostPort(advertise, 0)?.host ?? '';
    if (name === '' || isIP(name) !== 0) return;
    watchNames({
      seeds: this.#seeds,
      intervalMs,
      names: () => [name],
      onChange: (addresses) => {
        const ips = addresses.map(ipOf);
        if (!ips.includes(ipOf(host.address))) this.#changeIp(host, ips[0] ?? '');
      },
      isOver: () => host.isStopped,
    });
  }

  /** Counts checks instead of time, so that a blocked event loop is no silence. */
  #checkArrivals(host: LiveHost): void {
    const arrivals = arrivalsOf(host);
    const hasPackets = arrivals.packets > this.#arrivalsBefore.packets;
    if (hasPackets) this.#signs++;
    if (arrivals.connections > this.#arrivalsBefore.connections) this.#signs = SIGNS_MIN;
    this.#arrivalsBefore = arrivals;
    const isSilent = !hasPackets && this.#signs < SIGNS_MIN && host.protocol.live > 1;
    this.#silentChecks = isSilent ? this.#silentChecks + 1 : 0;
    const { address, connectedIp } = host;
    if (this.#silentChecks === CHECKS_UNTIL_WARNING) {
      this.#options.logger?.warn(
        `other members cannot reach this node at ${address}: set \`advertise\` or \`bind\` to ` +
          'an address that they can reach, or open its port',
      );
    }
    if (this.#silentChecks < CHECKS_UNTIL_CHANGE || this.#wildcard === undefined) return;
    if (connectedIp !== undefined && isIP(connectedIp) === familyOf(address)) {
      this.#changeIp(host, connectedIp);
    }
  }

  #searchNetwork(host: LiveHost, wildcard: string): void {
    if (host.protocol.live > 1) this.#searchChecks = Infinity;
    const { missing } = host.protocol;
    if (this.#searchChecks === Infinity || missing.length === 0) return;
    if (!missing.some(({ isEarlier }) => isEarlier)) {
      this.#routeIp = undefined;
      void this.#findRoute(missing.map(({ address }) => address));
      return;
    }
    if (!missing.some(({ isEarlier, sign }) => isEarlier && sign === 'renews')) return;
    const ips = externalIps(wildcard);
    const tries = this.#searchChecks++ / CHECKS_FOR_INTERFACE;
    // The last change leads back to the first interface.
    if (!Number.isInteger(tries) || tries >= ips.length) return;
    this.#changeIp(host, ips[(ips.indexOf(ipOf(host.address)) + 1) % ips.length]!);
  }

  #changeIp(host: LiveHost, ip: string): void {
    const place = formatAddress(this.#listedIp ?? ip, portOf(host.address));
    if (place === undefined || ipOf(place) === ipOf(host.address)) return;
    this.#options.logger?.info(`this node is now at ${place}`);
    this.#arrivalsBefore = arrivalsOf(host);
    this.#signs = this.#silentChecks = 0;
    host.readdress(isStreamed(host.address) ? streamed(place) : place);
    host.call((protocol, env) => protocol.changeAddress(env));
  }
}

function arrivalsOf({ arrivals, counters }: LiveHost): { packets: number; connections: number } {
  const packets = counters.packetsIn.message;
  return { packets, connections: arrivals - packets };
}

function noInterfaceText(wildcard: string): string {
  const [family, other, otherBind] =
    wildcard === '::' ? [6, '0.0.0.0', '0.0.0.0'] : [4, '::', '[::]'];
  return isLoopback(reachableIp(other))
    ? 'this machine has only loopback addresses, so others cannot reach this node: wait for a ' +
        'network interface to come up, or set `advertise`'
    : `this machine has no IPv${family} address, so others cannot reach this node: ` +
        `set \`bind\` to ${otherBind}`;
}

/** An interface gets its address seconds after the start of a machine. */
const CHECK_INTERVAL_MS = 2000;
const NO_ARRIVALS = { packets: 0, connections: 0 };
/** A process that joins sends a packet to the address of its seed, which can be another one. */
const SIGNS_MIN = 3;
/** Members dial a new member at once, and answer its pings. */
const CHECKS_UNTIL_CHANGE = 2;
const CHECKS_UNTIL_WARNING = 5;
/** Time for the other process to read a new address and to follow, and for this one to see that. */
const CHECKS_FOR_INTERFACE = 4;
/** Seeds of one name whose routes are tried. */
const ROUTES_MAX = 8;
