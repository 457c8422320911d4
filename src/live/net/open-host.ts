import { isIP } from 'node:net';
import { NO_ENCRYPTION, type Keyring } from '../../core/transport/keyring.ts';
import { RouteBook } from '../../core/transport/route-book.ts';
import {
  ADDRESS_BYTES,
  PACKET_BYTES_MAX,
  UsageError,
  formatAddress,
  ipOf,
  isLoopback,
  portOf,
  streamed,
} from '../../core/index.ts';
import type { Address, Codec, Design, LogRecord, Membership, Protocol } from '../../core/index.ts';
import { hashCluster, nodeCrypto } from './system-random.ts';
import { Impairments } from './impairments.ts';
import { reachableIp } from './interface-address.ts';
import { NetHost } from './net-host.ts';
import { acceptsPlain, keyringOf, type NodeKey } from './secret.ts';
import { closeSockets, openSockets, type Bind, type Transport } from './sockets.ts';
import type { StreamTls } from './stream-tls.ts';

/** A host's address, available before its protocol object is created. */
export interface Place {
  /** Advertised address, with the real port. */
  readonly address: Address;
  /** Maximum message size: 1360 bytes, or 19 less if packets contain the advertised address. */
  readonly packetBytesMax: number;
}

export interface OpenHostOptions<C, M, E, S, P extends Protocol<M, E> & Membership> {
  readonly design: Design<C, M, E, S, P>;
  /** Called for each instance. */
  readonly config: (place: Place) => C;
  /** Cluster name. Nodes with a different one are rejected. */
  readonly cluster: string;
  /** Local address, or one for each IP family. Port 0: any free port, the same for both. */
  readonly bind: Bind | readonly Bind[];
  /** `tcp`: all packets from and to this node use TCP, for networks without UDP. Default `udp`. */
  readonly transport?: Transport;
  /**
   * Address for the other nodes, sent in each packet. Default: the first bind address, or that of a
   * network interface if it is 0.0.0.0 or `::`.
   */
  readonly advertise?: { readonly ip: string; readonly port?: number };
  /** Encryption key: 32 bytes in base64. With several, the first encrypts and all decrypt. */
  readonly secret?: string | readonly string[];
  /** Alternative to `secret`. Successive hosts can reuse a keyring. */
  readonly keyring?: Keyring<NodeKey>;
  /** Returns the current certificates for streams. Default: no TLS. */
  readonly tls?: (() => StreamTls | undefined) | undefined;
  /** Offers compression on encrypted streams. Default false. */
  readonly compress?: boolean;
  /** True if sockets and timers do not keep the process alive. */
  readonly unref?: boolean | undefined;
  /** Allows non-loopback addresses without a secret. Default false. */
  readonly insecure?: boolean;
  /** Seed for the protocol's random numbers. Default: random. NodeIds are always random. */
  readonly seed?: number;
  /** Returns the records of earlier instances. Called for each instance. */
  readonly saved?: () => Iterable<LogRecord>;
  /**
   * Saves a record, before the messages of its handler are sent. `durable`: the record must be on
   * disk when the function returns. An error stops the node, and the messages are not sent.
   */
  readonly log?: (record: LogRecord, durable: boolean) => void;
  /** Default: none. */
  readonly impairments?: Impairments;
  /** Called when the sockets are closed. `stop` waits for it. */
  readonly onClosed?: () => Promise<void>;
  /** Default: shared by all nodes of this design in this process. */
  readonly shared?: SharedDesign<M, S>;
}

/**
 * Opens sockets and starts a node. Its first events arrive on the next turn of the event loop, so
 * the caller has time to add listeners.
 *
 * Rejects with BAD_OPTION, BAD_SECRET, NOT_LOOPBACK, PORT_IN_USE, ADDRESS_UNAVAILABLE, or an error
 * from the design's `create`.
 */
export async function openHost<C, M, E, S, P extends Protocol<M, E> & Membership>(
  options: OpenHostOptions<C, M, E, S, P>,
): Promise<NetHost<P, M, E>> {
  const { config, design, saved, transport = 'udp' } = options;
  const binds = [options.bind].flat();
  const keyring = options.keyring ?? keyringOf(options.secret ?? NO_ENCRYPTION.fingerprint);
  checkHostOptions(options.cluster, binds, options.insecure === true || !acceptsPlain(keyring));
  const { book, codec, shared } = options.shared ?? sharedContextOf(design);
  const sockets = await openSockets(binds.map(canonicalBind), transport);
  try {
    const place = advertisedPlace(transport, sockets.places, options.advertise);
    return new NetHost<P, M, E>({
      ...place,
      book,
      codec,
      keyring,
      sockets,
      clusterHash: hashCluster(options.cluster),
      create: () => design.create(config(place), shared, saved?.()),
      nodeIdFor: (drawn) => design.nodeIdFor?.(config(place), drawn) ?? drawn,
      bury: (protocol) => design.bury?.(protocol),
      impairments: options.impairments ?? new Impairments(),
      log: options.log,
      onClosed: options.onClosed,
      seed: options.seed,
      tls: options.tls,
      compress: options.compress,
      unref: options.unref,
    });
  } catch (error) {
    await closeSockets(sockets);
    throw error;
  }
}

function checkHostOptions(
  cluster: string,
  binds: readonly Bind[],
  allowsPublicBind: boolean,
): void {
  if (cluster === '') throw new UsageError('BAD_OPTION', 'cluster: the name is empty');
  for (const { ip, port } of binds) {
    if (isIP(ip) === 0) {
      throw new UsageError('BAD_OPTION', `bind: "${ip}" is not an IP address: resolve names first`);
    }
    if (!Number.isInteger(port) || port < 0 || port > 65535) {
      throw new UsageError('BAD_OPTION', `bind: the port must be 0 to 65535, not ${port}`);
    }
    if (!isLoopback(ip) && !allowsPublicBind) {
      throw new UsageError(
        'NOT_LOOPBACK',
        `without a secret, any machine that can reach ${ip} can join: ` +
          'set a secret, bind to 127.0.0.1, or set insecure: true',
      );
    }
  }
  const families = new Set(binds.map(({ ip }) => isIP(ipv4Of(ip))));
  if (binds.length === 0 || families.size < binds.length) {
    throw new UsageError('BAD_OPTION', 'bind: pass one address, or one per IP family');
  }
}

function canonicalBind({ ip, port }: Bind): Bind {
  return { ip: ipv4Of(ip), port };
}

/** Changes `::ffff:1.2.3.4` to `1.2.3.4`. */
function ipv4Of(ip: string): string {
  const address = formatAddress(ip, 1);
  return address === undefined ? ip : ipOf(address);
}

function advertisedPlace(
  transport: Transport,
  places: readonly Address[],
  advertise: { readonly ip: string; readonly port?: number } | undefined,
): Place & { readonly claims: boolean } {
  const [first = ''] = places;
  const ip = advertise?.ip ?? reachableIp(ipOf(first));
  const place = formatAddress(ip, advertise?.port ?? portOf(first));
  if (place === undefined) {
    throw new UsageError(
      'BAD_OPTION',
      `advertise: ${ip} is not an IP address, or the port is invalid`,
    );
  }
  if (transport === 'tcp') {
    // The `open` frame of each stream contains the address, so packets need not.
    return { address: streamed(place), claims: false, packetBytesMax: PACKET_BYTES_MAX };
  }
  const claims = advertise !== undefined || places.some((bound) => bound !== place);
  const packetBytesMax = PACKET_BYTES_MAX - (claims ? ADDRESS_BYTES : 0);
  return { address: place, claims, packetBytesMax };
}

/** Data shared by all of a design's nodes in this process, to avoid storing duplicates. */
export interface SharedDesign<M, S> {
  readonly book: RouteBook;
  readonly shared: S;
  readonly codec: Codec<M>;
}

const book = new RouteBook();
const sharedDesigns = new WeakMap<object, SharedDesign<unknown, unknown>>();

/** Returns the same object for each call with the same design. */
export function sharedContextOf<C, M, E, S, P extends Protocol<M, E> & Membership>(
  design: Design<C, M, E, S, P>,
): SharedDesign<M, S> {
  // A value has the types of its key.
  const existing = sharedDesigns.get(design) as SharedDesign<M, S> | undefined;
  if (existing !== undefined) return existing;
  const shared = design.share(book, nodeCrypto);
  const created: SharedDesign<M, S> = { book, shared, codec: design.codec(shared) };
  sharedDesigns.set(design, created);
  return created;
}
