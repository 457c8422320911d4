import {
  LEAVE_TIMEOUT_MS,
  type HearsayConfig,
  type Preset,
} from '../../membership/contract/config.ts';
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

/**
 * Timers and limits that replace those of the preset, such as `{ probeIntervalMs: 2000 }`. The
 * manual's page on the protocol lists their defaults and ranges.
 */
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

/**
 * Options of `joinCluster` for a node with a fixed `name`, which reads no environment variables.
 * {@link DiscoveryOptions} has the options without a name.
 */
export interface JoinClusterOptions {
  /** Name of the node, unique in the cluster: 1 to 128 bytes. Giving it turns discovery off. */
  readonly name: string;
  /**
   * Name of the cluster. Nodes of other clusters are rejected. Default: `default`; without `name`,
   * discovery chooses it.
   */
  readonly cluster?: string | undefined;
  /**
   * IP address and port to listen on, for UDP and TCP. Port 0 picks a free port. Give two addresses
   * to use both IPv4 and IPv6. Default: `127.0.0.1:7946`; without `name`, discovery chooses it.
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
   * Declares that the DNS names in `seeds` list every process, even unready and unreachable ones,
   * with at most this delay in ms. Locks without a referee need it if the seeds are DNS names.
   * Default: the list counts as incomplete.
   */
  readonly seedsStaleMs?: number | undefined;
  /** DNS servers (`ip:port`) that resolve host names. Default: the system's resolver. */
  readonly dns?: readonly string[] | undefined;
  /** Interval for resolving host names again, in ms. Default: 30,000. */
  readonly resolveIntervalMs?: number | undefined;
  /**
   * Labels that all members see, such as `{ role: 'db' }`. At most 1 MiB in all. Tags of up to 512
   * bytes spread fastest. Default: none.
   */
  readonly tags?: Tags | undefined;
  /** Timings: `lan` (one data centre), `wan` (several) or `local` (one machine). Default: `lan`. */
  readonly preset?: Preset | undefined;
  /** Timers and limits that replace those of the preset, such as `{ probeIntervalMs: 2000 }`. */
  readonly tuning?: Tuning | undefined;
  /**
   * Directory that keeps the node's state, the shared map and the addresses of members across
   * restarts. Created if missing. Each node needs its own. Default: nothing is saved.
   */
  readonly dataDir?: string | undefined;
  /**
   * Time for a seed to accept this node, in ms. Then the call rejects with JOIN_TIMEOUT. Default:
   * 10,000.
   */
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
  /** Cancels the join, which then rejects with ABORTED. No effect after the node has joined. */
  readonly signal?: AbortSignalLike | undefined;
  /** Receives log lines: `console`, a pino logger or similar. Default: no log. */
  readonly logger?: Logger | undefined;
  /**
   * Shared secret that encrypts all traffic: 32 random bytes in base64, from `hearsay keygen`. With
   * several, the first encrypts and all decrypt. `none` stands for no encryption. A node that
   * listens beyond loopback needs a secret, or `insecure`.
   */
  readonly secret?: string | readonly string[] | undefined;
  /** File with one secret on each line, instead of `secret`. `rotateKeys` rewrites it. */
  readonly secretFile?: string | undefined;
  /** Uses mutual TLS for the TCP connections between members. Default: no TLS. */
  readonly tls?: TlsOptions | undefined;
  /** Gives this node its own signing key, and a role that limits what it may do. Default: none. */
  readonly identity?: IdentityOptions | undefined;
  /** Compress large transfers to members that set it, too. Needs `secret`. Default: false. */
  readonly compress?: boolean | undefined;
  /** Allow a `bind` address beyond loopback without a `secret`. Default: false. */
  readonly insecure?: boolean | undefined;
}

/**
 * Options of `joinCluster`. Without `name`, the node chooses its name, `cluster`, `bind`, `seeds`
 * and `secret` from its environment (discovery). Options that you pass override these choices. An
 * unknown option is refused with BAD_OPTION.
 */
export interface DiscoveryOptions extends Omit<JoinClusterOptions, 'name' | 'seeds'> {
  /**
   * Addresses to join through, such as `10.0.0.4:7946`, or a function that returns them. Default:
   * HEARSAY_JOIN, or the other processes of this application on this machine.
   */
  readonly seeds?: readonly string[] | SeedsFunction | undefined;
  /**
   * Store that decides which process grants locks, such as `postgresReferee(…)`. All processes
   * need the same. Default: without `name`, HEARSAY_REFEREE, or on one machine a file. Without a
   * referee, the processes vote.
   */
  readonly referee?: Referee | undefined;
  /**
   * Name of the node, unique in the cluster: 1 to 128 bytes. **Giving it turns discovery off**, so
   * HEARSAY_JOIN and HEARSAY_SECRET are ignored. Default: the name in `dataDir`, or a new one.
   */
  readonly name?: string | undefined;
  /**
   * Declares that all processes run on one machine or in one container, even if the platform could
   * start replicas. Only without `name`. Default: HEARSAY_ONE_MACHINE.
   */
  readonly oneMachine?: boolean | undefined;
  /**
   * Joins without being listed as a member, for a script or a test. A guest owns no keys of a ring,
   * runs no singleton or job, and lets its process exit when no call is pending. Default: false, or
   * without `name`, HEARSAY_GUEST.
   */
  readonly guest?: boolean | undefined;
}

/** Options of a node whose name is given or chosen. */
export type NamedOptions = Omit<DiscoveryOptions, 'oneMachine'> & { readonly name: string };

/** The option `tls`. Each value is the path of a PEM file, or its text. */
export interface TlsOptions {
  /** Certificate of this node. */
  readonly cert: string;
  /** Private key of `cert`. */
  readonly key: string;
  /** Authorities that sign the certificates of the members. */
  readonly ca: string;
}

/** The option `identity`: how this node proves who it is, and which other nodes it accepts. */
export interface IdentityOptions {
  /** Ed25519 private key of this node: a PEM file or its text. */
  readonly key: string;
  /**
   * Certificate from `hearsay identity issue`: a file or its text. Not needed with an allow list.
   */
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

/** Options of `cluster.join`. */
export interface JoinRequest {
  /** More seeds, in addition to those of `joinCluster`. */
  readonly seeds?: readonly string[];
  /** Cancels the join, which then rejects with ABORTED. */
  readonly signal?: AbortSignalLike | undefined;
  /** Time for a seed to accept this node, in ms. Default: `joinTimeoutMs` of `joinCluster`. */
  readonly timeoutMs?: number;
  /** Keeps trying until a seed accepts this node. Default: `retry` of `joinCluster`. */
  readonly retry?: boolean;
  /** False: forget these seeds if the join fails. Default: a running node keeps trying them. */
  readonly keepSeeds?: boolean;
}
