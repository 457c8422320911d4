import type { ResourceUsage } from '../core/index.ts';
import { PENDING_JOINS_MAX, QUEUED_JOINS_MAX } from './joining/join-server.ts';
import { RECENT_DIALS_MAX } from './swim/ping-sender.ts';
import { BUFFERED_UPDATES_MAX } from './dissemination/push-pull.ts';
import { INDIRECT_PINGS_MAX } from './swim/ping-request-handler.ts';
import type { Parts } from './parts.ts';

/** Counts of items in memory, and of items rejected because of a limit. */
export interface ResourceCounts {
  /** Number of known members, whatever their status. Limited by the size of the address table. */
  readonly members: number;
  /** Members that are currently suspected. */
  readonly suspicions: number;
  /** Tombstones: dead, left and evicted members. */
  readonly certificates: number;
  /** Members with an update waiting to be gossiped. */
  readonly hot: number;
  /** Indirect pings on behalf of other nodes; at most 1,024. */
  readonly relays: number;
  /** Pending join requests; at most 1,024. */
  readonly joinRequests: number;
  /** Updates buffered from partially received member lists; at most 131,072. */
  readonly bufferedUpdates: number;
  /** Members this node recently connected to over TCP; at most 4,096. */
  readonly recentStreams: number;
  /** Number of items held in memory by each feature in use. */
  readonly parts: Readonly<Record<string, number>>;
  /** Items rejected since this instance started. */
  readonly turnedAway: {
    /** Updates about a member whose start time is more than a day in the future. */
    readonly updatesDatedInTheFuture: number;
    /** Updates about members that didn't fit in the address table. */
    readonly members: number;
    readonly relays: number;
    readonly joinRequests: number;
    /** Member list sync (push-pull) requests that exceeded the rate limit. */
    readonly exchanges: number;
    /** Partially received member lists dropped after a timeout or because the buffer was full. */
    readonly incompletePushPulls: number;
    /** Rejected by the features. */
    readonly [what: string]: number;
  };
}

export function resourceCounts(parts: Parts): ResourceCounts {
  const { pingRequests, joinServer, pushPull, view } = parts;
  const featureUsage = view.features?.resourceUsage() ?? [];
  return {
    ...itemCounts(parts),
    parts: Object.fromEntries(featureUsage.map(({ what, count }) => [what, count])),
    turnedAway: {
      updatesDatedInTheFuture: view.clusterClock.rejected,
      members: view.rejectedByAddressBook,
      relays: pingRequests.rejectedCount,
      joinRequests: joinServer.rejectedCount,
      exchanges: pushPull.rejectedRequests,
      incompletePushPulls: pushPull.abandonedStates,
      ...view.refusalCounts,
      ...view.features?.rejectionCounts(),
    },
  };
}

/** The same numbers with their limits. */
export function resourceUsage(parts: Parts): ResourceUsage[] {
  const { features, self } = parts.view;
  const counts = itemCounts(parts);
  return [
    { what: 'suspicions', count: counts.suspicions, countMax: counts.members },
    { what: 'tombstones', count: counts.certificates, countMax: counts.members },
    { what: 'queued updates', count: counts.hot, countMax: counts.members },
    { what: 'indirect pings', count: counts.relays, countMax: INDIRECT_PINGS_MAX },
    { what: 'join requests', count: counts.joinRequests, countMax: PENDING_JOINS_MAX },
    { what: 'queued joins', count: parts.joinServer.queuedCount, countMax: QUEUED_JOINS_MAX },
    { what: 'buffered updates', count: counts.bufferedUpdates, countMax: BUFFERED_UPDATES_MAX },
    { what: 'recent streams', count: counts.recentStreams, countMax: RECENT_DIALS_MAX },
    ...(features?.resourceUsage() ?? []),
    ...(self.signer?.resourceUsage() ?? []),
  ];
}

function itemCounts(parts: Parts): Omit<ResourceCounts, 'parts' | 'turnedAway'> {
  const { pingRequests, joinServer, pingSender, pushPull, view } = parts;
  return {
    members: view.roster.size,
    suspicions: view.suspicions.size,
    certificates: view.tombstones.size,
    hot: view.broadcasts.size,
    relays: pingRequests.openCount,
    joinRequests: joinServer.pendingCount,
    bufferedUpdates: pushPull.bufferedUpdates,
    recentStreams: pingSender.recentDialCount,
  };
}
