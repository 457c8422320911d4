import type { Cluster } from '../../cluster/cluster.ts';
import type { LockStatus } from '../../features/locks/api/lock-node.ts';
import type { Quality } from '../../membership/members/quality.ts';
import type { ImpairmentSettings } from '../../core/network/impairment-settings.ts';
import type { HostCounters, NodeId } from '../../core/index.ts';
import type { ProtocolCounters } from '../../membership/contract/counters.ts';
import type { ResourceCounts } from '../../membership/usage.ts';
import type { Role } from '../../membership/trust/certificate.ts';
import type { ZoneSummary } from '../../membership/zones/zones.ts';
import type { Trouble } from '../../cluster/trouble-causes.ts';

/** Information about a daemon and its node. */
export interface AgentInfo {
  readonly name: string;
  readonly cluster: string;
  /** Set if the node is a guest, such as the one that `hearsay dashboard` starts. */
  readonly isGuest?: true;
  readonly phase: Cluster['phase'];
  /** The node's IP address and port; null while it's joining or after it has stopped. */
  readonly address: string | null;
  readonly nodeId: NodeId | null;
  /** Start time of the instance, in ms since 1970. */
  readonly start: number | null;
  /** Number of live members, including this node. */
  readonly members: number;
  /** Lifeguard's local health score, from 0 (healthy) to 8. */
  readonly health: number;
  /** `unsound` if this node is often suspected, or unable to work. */
  readonly quality: Quality | null;
  /** See `Cluster.isReady`. */
  readonly isReady: boolean;
  readonly troubles: readonly Trouble[];
  /** This node's `zone` tag, or null. */
  readonly zone: string | null;
  /**
   * Up to 64 zones: this node's first, then those with no live members, then the rest. Null if
   * zones are disabled.
   */
  readonly zones: readonly ZoneSummary[] | null;
  /** Number of zones left out of `zones`. */
  readonly zonesOmitted: number;
  /** See `Cluster.lockStatus`. */
  readonly locks: LockStatus;
  readonly checksum: number;
  /** Counts of the items held in memory, and of those rejected because a limit was reached. */
  readonly load: ResourceCounts | null;
  /** Time on the daemon's clock, in ms since 1970. Use it to turn its other times into ages. */
  readonly now: number;
  readonly uptimeMs: number;
  readonly rssBytes: number;
  readonly pid: number;
  readonly version: string;
  /** URL of the HTTP API; null unless the `http` option is set. */
  readonly http: string | null;
  /** The daemon's signed identity; null if it has none. */
  readonly identity: IdentityInfo | null;
  /**
   * Expiry time of the member-to-member TLS certificate or its CA, in ms since 1970; null without
   * TLS.
   */
  readonly tls: { readonly expires: number } | null;
  /** Like `tls`, but for the HTTP API's certificate. */
  readonly https: { readonly expires: number } | null;
  /** The DNS server and its query counts; null without `--serve-dns`. */
  readonly dns: {
    readonly address: string;
    readonly domain: string;
    readonly answered: number;
    readonly malformed: number;
    readonly rateLimited: number;
  } | null;
  /** Whether the `compress` option is enabled. */
  readonly compress: boolean;
  /** Simulated network faults; null if there are none. */
  readonly impairments: ImpairmentSettings | null;
  /** The daemon's data directory; null if it has none. */
  readonly dataDir: DataDirInfo | null;
  /** Outcomes of the shell commands configured with `--on`. */
  readonly handlers: CommandCounts;
  /** Probes, suspicions, failures and member list syncs since the instance started. */
  readonly protocol: ProtocolCounters | null;
  /** Network traffic since the instance started. */
  readonly counters: HostCounters;
}

/** A daemon's signed identity. */
export interface IdentityInfo {
  readonly publicKey: string;
  readonly role: Role;
  /** Expiry time in ms since 1970; null if it never expires. */
  readonly expires: number | null;
}

/** A daemon's data directory. */
export interface DataDirInfo {
  readonly path: string;
  readonly logBytes: number;
  /** Number of large values, each in its own file. */
  readonly values: number;
  readonly valueBytes: number;
  /** True if the last write failed, so the log is incomplete. */
  readonly blocked: boolean;
}

/** Shell command counts, by outcome. */
export interface CommandCounts {
  /** Exited with code 0. */
  readonly done: number;
  /** Exited with a non-zero code. */
  readonly failed: number;
  /** Killed after a timeout. */
  readonly hung: number;
  /** Killed for producing too much output. */
  readonly flooded: number;
  /** Not started because too many were running or queued. */
  readonly dropped: number;
}
