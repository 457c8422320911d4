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

/** State of an agent. */
export interface AgentInfo {
  readonly name: string;
  readonly cluster: string;
  /** Set if a command such as `hearsay dashboard` only visits the cluster. */
  readonly isGuest?: true;
  readonly phase: Cluster['phase'];
  /** This and other fields are null while the node joins. */
  readonly address: string | null;
  readonly nodeId: NodeId | null;
  /** Start time of the instance, in ms since 1970. */
  readonly start: number | null;
  /** Number of live members, this node included. */
  readonly members: number;
  /** Lifeguard's local health score, from 0 (healthy) to 8. */
  readonly health: number;
  /** `unsound` if this node is often suspected, or cannot work. Agents of 0.1.0 omit it. */
  readonly quality?: Quality | null;
  /** See `Cluster.isReady`. Agents of earlier releases omit it, `troubles` and `https`. */
  readonly isReady?: boolean;
  readonly troubles?: readonly Trouble[];
  /** Tag `zone` of this node, or null. Agents of 0.1.0 omit it and the next two fields. */
  readonly zone?: string | null;
  /** At most 64 zones: its own, lost ones with 0 members, others. Null if zones are off. */
  readonly zones?: readonly ZoneSummary[] | null;
  /** Number of zones beyond that limit. */
  readonly zonesOmitted?: number;
  /** See `Cluster.lockStatus`. Agents of earlier releases omit it. */
  readonly locks?: LockStatus;
  readonly checksum: number;
  /** Items in memory, and items refused for lack of room. */
  readonly load: ResourceCounts | null;
  readonly uptimeMs: number;
  readonly rssBytes: number;
  readonly pid: number;
  readonly version: string;
  /** URL of the HTTP API; null without the option `http`. */
  readonly http: string | null;
  /** Null without a signed identity. */
  readonly identity: IdentityInfo | null;
  /** End of the certificate for streams or of its authority, in ms since 1970; null without TLS. */
  readonly tls: { readonly expires: number } | null;
  /** The same for the HTTP API. */
  readonly https?: { readonly expires: number } | null;
  /** The option `compress`. Agents of earlier releases omit it. */
  readonly compress?: boolean;
  /** Simulated network faults; null if there are none. */
  readonly impairments: ImpairmentSettings | null;
  /** Null without a data directory. */
  readonly dataDir: DataDirInfo | null;
  /** Results of the commands from `--on`. */
  readonly handlers: CommandCounts;
  /** Probes, suspicions, deaths and push-pulls since the start of the instance. */
  readonly protocol: ProtocolCounters | null;
  /** Network traffic since the start of the instance. */
  readonly counters: HostCounters;
}

export interface IdentityInfo {
  readonly publicKey: string;
  readonly role: Role;
  /** In ms since 1970; null if it never expires. */
  readonly expires: number | null;
}

/** Data directory of an agent. */
export interface DataDirInfo {
  readonly path: string;
  readonly logBytes: number;
  /** Number of large values, each in its own file. */
  readonly values: number;
  readonly valueBytes: number;
  /** True if the last write has failed, so the log is incomplete. */
  readonly blocked: boolean;
}

/** Number of commands by result. */
export interface CommandCounts {
  /** Ended with exit code 0. */
  readonly done: number;
  /** Ended with another exit code. */
  readonly failed: number;
  /** Killed because of a timeout. */
  readonly hung: number;
  /** Killed because of too much output. */
  readonly flooded: number;
  /** Not started because too many were running or queued. */
  readonly dropped: number;
}
