/**
 * The part of the lock record that names the *copies*: the members that have every confirmed write
 * under a lock, like the in-sync replicas of Kafka. The locks store it, and the map decides it.
 */
import type { Address, Book, NodeId, Peer } from '../../core/index.ts';

/** One instance of a node. */
export interface Route {
  readonly nodeId: NodeId;
  readonly address: Address;
}

export function routeOf(book: Book, peer: Peer): Route {
  return { nodeId: book.nodeIdOf(peer), address: book.addressOf(peer) };
}

export interface Copy extends Route {
  readonly disk?: Disk | undefined;
}

/** A data directory. */
export interface Disk {
  /** Random, and drawn again if the directory is emptied. */
  readonly id: string;
  /** The member that it belongs to. */
  readonly name: string;
  readonly path: string;
}

/** The leader and two backups. */
export const COPIES_MAX = 3;

/** The copies in one term, on its leader. */
export interface CopyRecord {
  readonly term: number;
  /** Empty before the first write under a lock. Undefined if the record is new, or from 0.9. */
  readonly recorded: readonly Copy[] | undefined;
  /** The same list, unless a change is being written. Set it only while they're the same. */
  wanted: readonly Copy[] | undefined;
  obstacle: CopyObstacle | undefined;
  /** True while the leader must stay, although no lock is in use. */
  isBusy: boolean;
  /** Empty with a referee. */
  readonly voters: readonly Route[];
  /** The nodes that have recently used locks. */
  readonly callers: ReadonlyMap<NodeId, { readonly route: Route }>;
}

/** What a leader tells its callers. */
export interface CopyNews {
  /** Empty before the first write under a lock. Undefined while the leader doesn't know. */
  readonly recorded: readonly Route[] | undefined;
  readonly obstacle: CopyObstacle | undefined;
}

/** What the leader has been waiting for. See `obstacleText`. */
export interface CopyObstacle {
  readonly type: (typeof OBSTACLES)[number];
  /** For people: the members or disks. */
  readonly names: string;
}

export const OBSTACLES = ['copy', 'disk', 'member', 'room', 'backup'] as const;
/** Three names with their paths usually fit. */
export const OBSTACLE_NAMES_MAX = 300;
