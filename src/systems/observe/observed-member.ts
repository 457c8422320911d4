import type { Status } from '../../core/index.ts';

/** Member of a cluster of another system, such as Serf, Redis Cluster or Cassandra. */
export interface ObservedMember {
  /** Unique in its cluster. Serf: the name; Redis: the node ID; Cassandra: the host ID. */
  readonly name: string;
  /** `host:port` of the gossip; Redis: of the clients. */
  readonly address: string;
  /** Status in that cluster, translated to the statuses of hearsay. */
  readonly status: Status;
  /** Tags of Serf, or facts of the other systems: role, slots, version, rack. */
  readonly tags: Readonly<Record<string, string>>;
  /**
   * Only for Redis Cluster, where each node judges by itself: the status of this member on every
   * node that answered, by the name of that node.
   */
  readonly views?: Readonly<Record<string, Status>>;
}

type MemberEventType =
  | 'member-joined'
  /** Alive again after it was dead or had left. */
  | 'member-rejoined'
  | 'member-suspected'
  /** Suspected, then alive. */
  | 'member-refuted'
  | 'member-failed'
  | 'member-left'
  /** The cluster does not list the member any more. */
  | 'member-removed';

/** One type for each name, so that a listener gets the type of its event. */
type MemberEvents = {
  [T in MemberEventType]: { readonly type: T; readonly member: ObservedMember };
};

/** Any event of a `ClusterObserver`. The field `type` tells them apart. */
export type ObservedEvent =
  | MemberEvents[MemberEventType]
  | {
      readonly type: 'member-updated';
      readonly member: ObservedMember;
      readonly before: ObservedMember;
      /** `views`: other nodes than before disagree with the status. */
      readonly changed: readonly ('address' | 'tags' | 'views')[];
    }
  /** No node answers. The member list stays as it was. */
  | { readonly type: 'unreachable'; readonly error: Error }
  | { readonly type: 'reachable' };

/** Name of an event of a `ClusterObserver`, such as `member-failed`. */
export type ObservedEventType = ObservedEvent['type'];
/** The event of a `ClusterObserver` with this name. */
export type ObservedEventOf<T extends ObservedEventType> = Extract<
  ObservedEvent,
  { readonly type: T }
>;
