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

/** Protocol config fields that can't be set through `tuning`. */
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
 * Overrides for the preset's timers and limits, such as `{ probeIntervalMs: 2000 }`. The protocol
 * reference lists their defaults and ranges.
 */
export type Tuning = {
  [K in keyof HearsayConfig as Exclude<K, (typeof NOT_TUNABLE)[number]>]?: HearsayConfig[K];
};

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
 * Options for `joinCluster` with a fixed `name`. Without `seeds`, the node uses discovery if
 * `oneMachine`, `HEARSAY_ONE_MACHINE`, `HEARSAY_JOIN` or `HEARSAY_REFEREE` is set. To join without
 * a name, see {@link DiscoveryOptions}.
 */
export interface JoinClusterOptions {
  /** Name of the node, unique in the cluster: 1 to 128 bytes. */
  readonly name: string;
  /**
   * Name of the cluster. Nodes of other clusters are rejected. Default: chosen by discovery, or
   * else `default`.
   */
  readonly cluster?: string | undefined;
  /**
   * IP address and port to listen on, for UDP and TCP. Port 0 picks a free port. Pass two addresses
   * to use both IPv4 and IPv6. Default: chosen by discovery, or else `127.0.0.1:7946`.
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
   * Addresses to join through: `host:port`, `[ipv6]:port`, `srv:_gossip._tcp.example` or
   * `file:/path`. The default port is 7946. Without seeds, the node starts a new cluster.
   * `joinCluster` also accepts a function that returns them.
   */
  readonly seeds?: readonly string[] | undefined;
  /**
   * Declares that the DNS names in `seeds` list every process, even unready and unreachable ones,
   * and are at most this many ms out of date. Required for locks if the seeds are DNS names and
   * there's no referee. Default: the list is assumed to be incomplete.
   */
  readonly seedsStaleMs?: number | undefined;
  /** DNS servers (`ip:port`) used to resolve host names. Default: the system's resolver. */
  readonly dns?: readonly string[] | undefined;
  /** How often to re-resolve host names, in ms. Default: 30,000. */
  readonly resolveIntervalMs?: number | undefined;
  /**
   * Labels that all members see, such as `{ role: 'db' }`. At most 1 MiB in total. Tags of up to
   * 512 bytes spread fastest. Default: none.
   */
  readonly tags?: Tags | undefined;
  /**
   * Timing preset: `lan` (one data centre), `wan` (several) or `local` (one machine). Default:
   * `lan`.
   */
  readonly preset?: Preset | undefined;
  /** Overrides for the preset's timers and limits, such as `{ probeIntervalMs: 2000 }`. */
  readonly tuning?: Tuning | undefined;
  /**
   * Directory that persists the node's state, the shared map and member addresses across restarts.
   * Created if missing. Each node needs its own. Default: nothing is saved.
   */
  readonly dataDir?: string | undefined;
  /**
   * How long to wait for a seed to accept this node before rejecting with JOIN_TIMEOUT, in ms.
   * Default: 10,000.
   */
  readonly joinTimeoutMs?: number | undefined;
  /**
   * How long `leave()` waits for running message handlers, and for other members to receive this
   * node's events and writes, in ms. Before that, lock and job functions get the same amount of
   * time to finish. Default: 5,000.
   */
  readonly leaveTimeoutMs?: number | undefined;
  /**
   * Starts a new cluster with an empty map if no seed responds within this time, in ms. The node
   * keeps trying the seeds, and the two clusters merge once it reaches one. By default, a node with
   * discovery starts after 2 s, but can't read the map while a seed is unresponsive. Other nodes
   * never start alone.
   */
  readonly startAloneAfterMs?: number | undefined;
  /** Keeps retrying until a seed accepts this node. Default: false. */
  readonly retry?: boolean | undefined;
  /**
   * Cancels the join, which then rejects with ABORTED. If the node is already a member and is only
   * waiting for the cluster's data, the call resolves early with a warning.
   */
  readonly signal?: AbortSignalLike | undefined;
  /** Receives log lines: `console`, a pino logger or similar. Default: no logging. */
  readonly logger?: Logger | undefined;
  /**
   * Shared secret that encrypts all traffic: 32 random bytes in base64, from `hearsay keygen`. If
   * you pass several, the first is used to encrypt and all are tried for decryption. `none` means
   * no encryption. Default: a generated secret that only this user on this machine can read, so a
   * node that listens on a non-loopback address needs this option, or `insecure`.
   */
  readonly secret?: string | readonly string[] | undefined;
  /** File with one secret per line, as an alternative to `secret`. `rotateKeys` rewrites it. */
  readonly secretFile?: string | undefined;
  /** Uses mutual TLS for the TCP connections between members. Default: no TLS. */
  readonly tls?: TlsOptions | undefined;
  /** Gives this node its own signing key, and a role that limits what it may do. Default: none. */
  readonly identity?: IdentityOptions | undefined;
  /**
   * Compresses large transfers to members that also enable it. Needs encryption. Default: false.
   */
  readonly compress?: boolean | undefined;
  /**
   * Lets a node without `secret` run unencrypted, so anyone who can reach it can join. Discovery on
   * one machine always encrypts. Default: false.
   */
  readonly insecure?: boolean | undefined;
}

/**
 * Options for `joinCluster`. Without `name`, discovery derives the node's name, `cluster`, `bind`,
 * `seeds` and `secret` from the environment. Any options you pass take precedence. Unknown options
 * are rejected with BAD_OPTION.
 */
export interface DiscoveryOptions extends Omit<JoinClusterOptions, 'name' | 'seeds'> {
  /**
   * Addresses to join through, such as `10.0.0.4:7946`, or a function that returns them. Default:
   * HEARSAY_JOIN, or the other processes of this application on this machine.
   */
  readonly seeds?: readonly string[] | SeedsFunction | undefined;
  /**
   * External arbiter that decides which process grants locks, such as `postgresReferee(…)`. All
   * processes must use the same one. Without a referee, the processes vote. Default: with
   * discovery, HEARSAY_REFEREE, or a file when running on one machine.
   */
  readonly referee?: Referee | undefined;
  /**
   * Name of the node, unique in the cluster: 1 to 128 bytes. A named node only uses discovery with
   * `oneMachine`, HEARSAY_JOIN or HEARSAY_REFEREE, and without `seeds`. Default: the name in
   * `dataDir`, or a new one.
   */
  readonly name?: string | undefined;
  /**
   * Declares that all processes run on one machine or in one container. Without it, a node in a
   * container or on a hosting platform may ask you to set up discovery, because it could have
   * replicas elsewhere. Outside development, a hosting platform needs HEARSAY_ONE_MACHINE=1 too.
   * Default: HEARSAY_ONE_MACHINE.
   */
  readonly oneMachine?: boolean | undefined;
  /**
   * Joins without being listed as a member, for scripts and tests. A guest owns no ring keys, runs
   * no singletons or jobs, and lets its process exit when no call is pending. Default: false, or
   * HEARSAY_GUEST with discovery.
   */
  readonly guest?: boolean | undefined;
}

/** Options of a node whose name is given or chosen. */
export type NamedOptions = Omit<DiscoveryOptions, 'oneMachine'> & { readonly name: string };

/** The `tls` option. Each value is either the path to a PEM file or its contents. */
export interface TlsOptions {
  /** This node's certificate. */
  readonly cert: string;
  /** Private key for `cert`. */
  readonly key: string;
  /** Certificate authorities that sign the members' certificates. */
  readonly ca: string;
}

/** The `identity` option: how this node proves who it is, and which other nodes it accepts. */
export interface IdentityOptions {
  /** This node's Ed25519 private key: the path to a PEM file, or its contents. */
  readonly key: string;
  /**
   * Certificate from `hearsay identity issue`: a file path or the file's contents. Not needed with
   * an allow list.
   */
  readonly cert?: string | undefined;
  /** Certificate authorities, allow list and revoked keys: a YAML file's path or contents. */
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

/** Options for a {@link Cluster}. */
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
    Pick<JoinClusterOptions, 'cluster' | 'resolveIntervalMs' | 'seedsStaleMs' | 'tuning'> {
  readonly leaveTimeoutMs?: JoinClusterOptions['leaveTimeoutMs'];
  /** Called when a listener throws or rejects, after the error was logged. */
  readonly onListenerError?: OnListenerError | undefined;
}

/** Options for `cluster.join`. */
export interface JoinRequest {
  /** Extra seeds, in addition to those passed to `joinCluster`. */
  readonly seeds?: readonly string[];
  /** Cancels the join, which then rejects with ABORTED. */
  readonly signal?: AbortSignalLike | undefined;
  /** How long to wait for a seed to accept this node, in ms. Default: `joinTimeoutMs`. */
  readonly timeoutMs?: number;
  /** Keeps retrying until a seed accepts this node. Default: `joinCluster`'s `retry` option. */
  readonly retry?: boolean;
  /**
   * Set to false to forget these seeds if the join fails. By default, a running node keeps trying
   * them.
   */
  readonly keepSeeds?: boolean;
}
