import { LEAVE_TIMEOUT_MS, type HearsayConfig, type Preset } from '../../membership/config.ts';
import type { Tags } from '../../membership/members/member-info.ts';
import type { OnListenerError } from '../events/listener-errors.ts';
import type { Logger } from '../events/logger.ts';
import type { Referee } from './referee.ts';
import type { SeedsFunction } from './seeds-function.ts';
import type { AbortSignalLike } from '../../membership/api/node-handle.ts';

/** The port that Serf and Consul use for gossip, too. */
export const PORT_DEFAULT = 7946;

/** Fields of the protocol's configuration that are no tuning options. */
export const NOT_TUNABLE = [
  'name',
  'tags',
  'seeds',
  'awaitsSeeds',
  'knownAddresses',
  'streams',
  'identity',
] as const satisfies readonly (keyof HearsayConfig)[];

/** Values that replace those of the preset, such as `{ probeIntervalMs: 2000 }`. */
export type Tuning = Partial<Omit<HearsayConfig, (typeof NOT_TUNABLE)[number]>>;

export const OPTION_DEFAULTS = {
  cluster: 'default',
  bind: `127.0.0.1:${PORT_DEFAULT}`,
  transport: 'udp',
  seeds: [],
  dns: [],
  resolveIntervalMs: 30_000,
  tags: {},
  preset: 'lan',
  tuning: {},
  joinTimeoutMs: 10_000,
  leaveTimeoutMs: LEAVE_TIMEOUT_MS,
  retry: false,
  insecure: false,
  compress: false,
} as const satisfies Partial<JoinClusterOptions>;

export interface JoinClusterOptions {
  /** Name of the node, 1 to 128 bytes. Unique in the cluster. Without it, the node discovers. */
  readonly name: string;
  /** Name of the cluster. Nodes of other clusters are rejected. Default: `default`. */
  readonly cluster?: string | undefined;
  /**
   * IP address and port to listen on, for UDP and TCP. Port 0 picks a free port. Give two addresses
   * to use both IPv4 and IPv6. Default: `127.0.0.1:7946`.
   */
  readonly bind?: string | readonly string[] | undefined;
  /**
   * Address that other members use to reach this node, if it differs from `bind` (NAT, containers):
   * `host:port` with an IP address or a host name.
   */
  readonly advertise?: string | undefined;
  /** `tcp` sends all packets over TCP, for networks that block UDP. Default: `udp`. */
  readonly transport?: 'udp' | 'tcp' | undefined;
  /**
   * Members to join: `host:port`, `[ipv6]:port`, `srv:_gossip._tcp.example` or `file:/path`. The
   * default port is 7946. Without seeds, the node starts a new cluster. `joinCluster` also takes a
   * function that returns them.
   */
  readonly seeds?: readonly string[] | undefined;
  /**
   * Declares that the names in `seeds` show every process, also unready and unreachable ones, at
   * most this late, in ms. Locks need it for names. Default: no such promise.
   */
  readonly seedsStaleMs?: number | undefined;
  /** DNS servers (`ip:port`) that resolve host names. Default: the system's resolver. */
  readonly dns?: readonly string[] | undefined;
  /** Interval for resolving host names again, in ms. Default: 30,000. */
  readonly resolveIntervalMs?: number | undefined;
  /**
   * Labels that all members see, such as `{ role: 'db' }`. At most 1 MiB; 512 bytes spread fastest.
   */
  readonly tags?: Tags | undefined;
  /** Timings: `lan` (one data centre), `wan` (several) or `local` (one machine). Default: `lan`. */
  readonly preset?: Preset | undefined;
  /** Values that replace those of the preset. */
  readonly tuning?: Tuning | undefined;
  /**
   * Directory that keeps the node's state, the shared map and the addresses of members across
   * restarts. Created if missing. Each node needs its own. Default: nothing is saved.
   */
  readonly dataDir?: string | undefined;
  /** Time for a seed to accept this node, in ms. Default: 10,000. */
  readonly joinTimeoutMs?: number | undefined;
  /**
   * Time that `leave()` gives other members to receive what this node has published and written, in
   * ms. Functions of locks and jobs get as long to end. Default: 5,000.
   */
  readonly leaveTimeoutMs?: number | undefined;
  /**
   * Start a new cluster alone if no seed answers for this time, in ms. The node goes on trying the
   * seeds, and their cluster and its own become one. Default: never.
   */
  readonly startAloneAfterMs?: number | undefined;
  /** Keep trying until a seed accepts this node. Default: false. */
  readonly retry?: boolean | undefined;
  /** Cancels the join. No effect after the node has joined. */
  readonly signal?: AbortSignalLike | undefined;
  /** Receives log lines: `console`, a pino logger or similar. Default: no log. */
  readonly logger?: Logger | undefined;
  /**
   * Key that encrypts all traffic: 32 random bytes in base64, from `hearsay keygen`. With several
   * keys, the first encrypts and all decrypt. `none` stands for no encryption.
   */
  readonly secret?: string | readonly string[] | undefined;
  /** File with one key on each line, instead of `secret`. A rotation of the keys rewrites it. */
  readonly secretFile?: string | undefined;
  /** Mutual TLS for streams: `cert`, its `key` and the authorities `ca`, as PEM files or text. */
  readonly tls?: TlsOptions | undefined;
  /** Signed identity: the files `key`, `trust` and, without an allow list, `cert`. */
  readonly identity?: IdentityOptions | undefined;
  /** Compress large transfers to members that set it, too. Needs `secret`. Default: false. */
  readonly compress?: boolean | undefined;
  /** Allow a `bind` address beyond loopback without a `secret`. Default: false. */
  readonly insecure?: boolean | undefined;
}

/** Options of a node that may leave its name, its port and its seeds to discovery. */
export interface DiscoveryOptions extends Omit<JoinClusterOptions, 'name' | 'seeds'> {
  /** Members to join, or a function that returns them. Default: HEARSAY_JOIN, or this machine. */
  readonly seeds?: readonly string[] | SeedsFunction | undefined;
  /**
   * Decides who grants the locks, such as `postgresReferee(query)`. All processes need the same.
   * Default: on one machine a file; otherwise none, and the processes vote.
   */
  readonly referee?: Referee | undefined;
  /** With a name, the node discovers nothing. Default: the name in `dataDir`, or a new one. */
  readonly name?: string | undefined;
  /**
   * True if all processes run on one machine, or in one container, also on a platform with
   * replicas. Only without `name`. Default: HEARSAY_ONE_MACHINE.
   */
  readonly oneMachine?: boolean | undefined;
  /**
   * True for a script or a test. Members do not see the node. It owns no keys, runs no singleton or
   * job, and lets its process end when no call is open. Default: without `name`, HEARSAY_GUEST.
   */
  readonly guest?: boolean | undefined;
}

/** Options of a node whose name is given or chosen. */
export type NamedOptions = Omit<DiscoveryOptions, 'oneMachine'> & { readonly name: string };

export interface TlsOptions {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

export interface IdentityOptions {
  /** Ed25519 private key of this node: a PEM file or its text. */
  readonly key: string;
  /** Certificate from `hearsay identity issue`: a file or its text. */
  readonly cert?: string | undefined;
  /** Authorities, allow list and revoked keys: a YAML file or its text. */
  readonly trust: string;
}

type WithoutDefault =
  | 'name'
  | 'advertise'
  | 'seedsStaleMs'
  | 'dataDir'
  | 'startAloneAfterMs'
  | 'signal'
  | 'logger'
  | 'secret'
  | 'secretFile'
  | 'tls'
  | 'identity';

/** Options with all defaults filled in. */
export type CheckedOptions = Pick<JoinClusterOptions, WithoutDefault> & {
  readonly [K in Exclude<keyof JoinClusterOptions, WithoutDefault>]-?: NonNullable<
    JoinClusterOptions[K]
  >;
} & {
  /** The option `seeds` if it is a function. The list `seeds` is empty then. */
  readonly seedsFunction?: SeedsFunction | undefined;
  readonly referee?: Referee | undefined;
  readonly guest?: boolean | undefined;
};

/** Options of a {@link Cluster}. */
export interface ClusterOptions
  extends
    Pick<
      CheckedOptions,
      | 'name'
      | 'seeds'
      | 'tags'
      | 'joinTimeoutMs'
      | 'startAloneAfterMs'
      | 'retry'
      | 'logger'
      | 'seedsFunction'
      | 'referee'
      | 'guest'
    >,
    Pick<JoinClusterOptions, 'cluster' | 'resolveIntervalMs' | 'seedsStaleMs'> {
  readonly leaveTimeoutMs?: JoinClusterOptions['leaveTimeoutMs'];
  /** Called when a listener throws or rejects, after the error was logged. */
  readonly onListenerError?: OnListenerError | undefined;
}

export interface JoinRequest {
  /** More seeds, in addition to those of `joinCluster`. */
  readonly seeds?: readonly string[];
  readonly signal?: AbortSignalLike | undefined;
  /** In milliseconds. Default: `joinTimeoutMs` of `joinCluster`. */
  readonly timeoutMs?: number;
  /** Default: `retry` of `joinCluster`. */
  readonly retry?: boolean;
  /** False: forget these seeds if the join fails. Default: a running node keeps trying them. */
  readonly keepSeeds?: boolean;
}
