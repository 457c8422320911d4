import type { Address } from '../../core/index.ts';
import type { Accusation } from '../../membership/members/accusation.ts';
import type { CommonEvent, ProbePath, Undelivered } from '../../membership/contract/events.ts';
import type { Member } from '../../membership/api/member.ts';
import type { MapChange, StateChange } from '../../features/state/api/changes.ts';

/** Any event of `cluster.on` and `cluster.events`. The field `type` tells them apart. */
export type ClusterEvent =
  | CommonEvent<Member>
  /** A known member is back: it has `restarted`, or has `returned` without a restart. */
  | {
      readonly type: 'member-rejoined';
      /** The member as it is now. */
      readonly member: Member;
      /** The member as it was before this event. */
      readonly before: Member;
      /** Whether the member has restarted meanwhile. */
      readonly why: 'restarted' | 'returned';
    }
  /** A member does not answer. Repeated with `again` when another member suspects it, too. */
  | {
      readonly type: 'member-suspected';
      /** The member as it is now. */
      readonly member: Member;
      /** Name of the member that suspects it now. `accusers` lists all, with their reasons. */
      readonly accuser: string;
      /** The members whose probes have failed, and how. Empty if a reported death is checked. */
      readonly accusers: readonly Accusation[];
      /** Failed probe of this node; undefined if another member reported the suspicion. */
      readonly path: ProbePath | undefined;
      /** True if the member was already suspected. */
      readonly again: boolean;
    }
  /** A suspected member has answered, so it is alive. */
  | {
      readonly type: 'member-refuted';
      /** The member as it is now. */
      readonly member: Member;
      /** The member as it was before this event. */
      readonly before: Member;
      /** Duration of the suspicion on this node, in ms. */
      readonly afterMs: number;
    }
  /** The address, TCP reachability or tags of a member have changed. */
  | {
      readonly type: 'member-updated';
      /** The member as it is now. */
      readonly member: Member;
      /** The member as it was before this event. */
      readonly before: Member;
      /** The fields of the member that have changed. */
      readonly changed: readonly ('address' | 'streams' | 'tags')[];
    }
  /** TCP connections to (`out`) or from (`in`) other members are blocked, or work again. */
  | {
      readonly type: 'streams-blocked';
      /** True when the problem starts, and false when it ends. */
      readonly blocked: boolean;
      /** Whether incoming or outgoing connections are affected. */
      readonly direction: 'in' | 'out';
    }
  /** The data directory cannot be written, or works again. Missed records are written then. */
  | { readonly type: 'saving-blocked'; readonly blocked: boolean; readonly why: string }
  | StateChange
  | MapChange
  /**
   * Writes to the map were rejected because the clock of the writer is too far ahead. If `own`,
   * other members rejected writes of this node.
   */
  | {
      readonly type: 'stamp-refused';
      /** Key of the refused write. */
      readonly key: string;
      /** Time by which the clock of the writer is ahead, in ms. */
      readonly aheadMs: number;
      /** Member that sent the write or, if `own`, rejected it. */
      readonly source: Address;
      /** True if this node was the writer. */
      readonly own: boolean;
      /** Number of cases that this event stands for. */
      readonly count: number;
    }
  /**
   * A value was not stored because `valuesBytesMax`, `dataBytesMax` or a number of keys is reached.
   * The node tries again later. `name` is the owner of the state; undefined for the map.
   */
  | {
      readonly type: 'value-refused';
      /** Member whose state has the key; undefined for the map. */
      readonly name: string | undefined;
      /** Key of the refused write. */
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
      /** Number of cases that this event stands for. */
      readonly count: number;
      /** For TLS, the reason that OpenSSL gives. */
      readonly detail?: string;
    }
  /** This node has left or stopped. */
  | ({ readonly type: 'closed' } & Closed);

/** Why the node has stopped. */
export interface Closed {
  /**
   * `left` after `leave()`, `evicted` after an `evict()`, `name-taken` if another node has kept the
   * name, or `failed` after an error.
   */
  readonly reason: 'left' | 'evicted' | 'name-taken' | 'failed';
  /** The error, if the reason is `failed`. */
  readonly error?: unknown;
  /**
   * Published or written by this node, but not received by any other member in time. If the last
   * member leaves, what its data directory keeps does not count.
   */
  readonly undelivered?: Undelivered;
}

/** Name of an event of `cluster.on`, such as `member-joined`. */
export type ClusterEventType = ClusterEvent['type'];
/** The event with this name, such as `ClusterEventOf<'member-failed'>`. */
export type ClusterEventOf<T extends ClusterEventType> = Extract<ClusterEvent, { type: T }>;
