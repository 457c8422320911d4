import type { Address } from '../../core/index.ts';
import type { Accusation } from '../../membership/members/accusation.ts';
import type { CommonEvent, ProbePath, Undelivered } from '../../membership/contract/events.ts';
import type { Member } from '../../membership/api/member.ts';
import type { MapChange, StateChange } from '../../features/state/api/changes.ts';

/** Any event from `cluster.on` or `cluster.events`, discriminated by `type`. */
export type ClusterEvent =
  | CommonEvent<Member>
  /** A known member is back: it has `restarted`, or has `returned` without a restart. */
  | {
      readonly type: 'member-rejoined';
      /** The member's current details. */
      readonly member: Member;
      /** The member's details before this event. */
      readonly before: Member;
      /** Whether the member restarted while it was away. */
      readonly why: 'restarted' | 'returned';
    }
  /**
   * A member is unresponsive. Fires again, with `again` set, when another member also suspects it,
   * or when it turns out to be part of an outage.
   */
  | {
      readonly type: 'member-suspected';
      /** The member's current details. */
      readonly member: Member;
      /** Name of the latest member to suspect it. `accusers` lists them all, with their reasons. */
      readonly accuser: string;
      /**
       * The members whose probes failed, and how. Empty in an outage, and while this node verifies
       * a failure reported by another member.
       */
      readonly accusers: readonly Accusation[];
      /** This node's failed probe; undefined if another member reported the suspicion. */
      readonly path: ProbePath | undefined;
      /** True if the member was already suspected. */
      readonly again: boolean;
      /** Set in an outage: the number of members that no survivor has reached so far. */
      readonly outage?: number;
    }
  /** A suspected member has refuted the suspicion, so it's alive. */
  | {
      readonly type: 'member-refuted';
      /** The member's current details. */
      readonly member: Member;
      /** The member's details before this event. */
      readonly before: Member;
      /** How long this node suspected the member, in ms. */
      readonly afterMs: number;
      /** True if it was only suspected as part of an outage, and this node has dropped that. */
      readonly withdrawn?: boolean;
    }
  /** A member's address, TCP reachability or tags have changed. */
  | {
      readonly type: 'member-updated';
      /** The member's current details. */
      readonly member: Member;
      /** The member's details before this event. */
      readonly before: Member;
      /** The fields of the member that have changed. */
      readonly changed: readonly ('address' | 'streams' | 'tags')[];
    }
  /** TCP connections to (`out`) or from (`in`) other members are blocked, or are working again. */
  | {
      readonly type: 'streams-blocked';
      /** True when the problem starts, and false when it ends. */
      readonly blocked: boolean;
      /** Whether incoming or outgoing connections are affected. */
      readonly direction: 'in' | 'out';
    }
  /**
   * Writes to the data directory are failing, or have recovered. On recovery, missed records are
   * written.
   */
  | { readonly type: 'saving-blocked'; readonly blocked: boolean; readonly why: string }
  | StateChange
  | MapChange
  /**
   * Map writes were rejected because the writer's clock is too far ahead. If `own` is true, other
   * members rejected this node's writes.
   */
  | {
      readonly type: 'stamp-refused';
      /** Key of the rejected write. */
      readonly key: string;
      /** How far ahead the writer's clock is, in ms. */
      readonly aheadMs: number;
      /** The member that sent the write, or the one that rejected it if `own` is true. */
      readonly source: Address;
      /** True if this node was the writer. */
      readonly own: boolean;
      /** Number of occurrences that this event covers. */
      readonly count: number;
    }
  /**
   * A value wasn't stored because `valuesBytesMax`, `dataBytesMax` or a limit on the number of keys
   * was reached. The node retries later. `name` is the state's owner, or undefined for the map.
   */
  | {
      readonly type: 'value-refused';
      /** Member whose state contains the key; undefined for the map. */
      readonly name: string | undefined;
      /** Key of the rejected write. */
      readonly key: string;
      /** Size of the value in bytes. */
      readonly length: number;
    }
  /** Invalid input from the network was dropped, `count` times since the last such event. */
  | {
      readonly type: 'rejected';
      /** Why the input was dropped. */
      readonly reason: string;
      /** Where the input came from. */
      readonly source: string;
      /** Number of occurrences that this event covers. */
      readonly count: number;
      /** For TLS, the reason reported by OpenSSL. */
      readonly detail?: string;
    }
  /** This node has left or stopped. */
  | ({ readonly type: 'closed' } & Closed);

/** Why the node stopped. */
export interface Closed {
  /**
   * `left` after `leave()`, `evicted` after an `evict()`, `name-taken` if another node won a name
   * conflict, or `failed` after an error.
   */
  readonly reason: 'left' | 'evicted' | 'name-taken' | 'failed';
  /** The error, if the reason is `failed`. */
  readonly error?: unknown;
  /**
   * Events and writes from this node that no other member received in time. If this node is the
   * last to leave, anything saved in its data directory counts as delivered.
   */
  readonly undelivered?: Undelivered;
}

/** Name of a `cluster.on` event, such as `member-joined`. */
export type ClusterEventType = ClusterEvent['type'];
/** The event with this name, such as `ClusterEventOf<'member-failed'>`. */
export type ClusterEventOf<T extends ClusterEventType> = Extract<ClusterEvent, { type: T }>;
