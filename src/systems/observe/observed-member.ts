import type { Status } from '../../core/index.ts';

/** A member of another system's cluster, such as Serf, Redis Cluster or Cassandra. */
export interface ObservedMember {
  /** Unique identifier: the node name in Serf, node ID in Redis, or host ID in Cassandra. */
  readonly name: string;
  /** Gossip address as `host:port`. For Redis, the client address. */
  readonly address: string;
  /** Status in that cluster, mapped to a hearsay status. */
  readonly status: Status;
  /** Serf's tags, or metadata from other systems: role, slots, version, rack. */
  readonly tags: Readonly<Record<string, string>>;
  /**
   * Redis Cluster only, where each node forms its own view: this member's status according to each
   * node that responded, keyed by node name.
   */
  readonly views?: Readonly<Record<string, Status>>;
}

type MemberEventType =
  | 'member-joined'
  /** A member that had failed or left is back. */
  | 'member-rejoined'
  | 'member-suspected'
  /** A suspected member turned out to be alive. */
  | 'member-refuted'
  | 'member-failed'
  | 'member-left'
  /** The cluster no longer lists the member. */
  | 'member-removed';

/** One type for each name, so that a listener gets the type of its event. */
type MemberEvents = {
  [T in MemberEventType]: { readonly type: T; readonly member: ObservedMember };
};

/** Any event from a `ClusterObserver`, discriminated by `type`. */
export type ObservedEvent =
  | MemberEvents[MemberEventType]
  | {
      readonly type: 'member-updated';
      readonly member: ObservedMember;
      readonly before: ObservedMember;
      /** `views` means that a different set of nodes now disagrees with the status. */
      readonly changed: readonly ('address' | 'tags' | 'views')[];
    }
  /** No node is responding. The member list is left unchanged. */
  | { readonly type: 'unreachable'; readonly error: Error }
  | { readonly type: 'reachable' };

/** Name of a `ClusterObserver` event, such as `member-failed`. */
export type ObservedEventType = ObservedEvent['type'];
/** The `ClusterObserver` event with this name. */
export type ObservedEventOf<T extends ObservedEventType> = Extract<
  ObservedEvent,
  { readonly type: T }
>;
