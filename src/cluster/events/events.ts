import type { Address, NodeId } from '../../core/index.ts';
import type { Accusation } from '../../membership/members/accusation.ts';
import type { ProbePath, Undelivered } from '../../membership/events.ts';
import type { Content } from '../../features/kit/content.ts';
import type { Member } from '../../membership/api/member.ts';

export type ClusterEvent =
  /** A member with a new name has joined. */
  | { readonly type: 'member-joined'; readonly member: Member }
  /** A known member is back: `restarted` as a new instance, `returned` as the same one. */
  | {
      readonly type: 'member-rejoined';
      readonly member: Member;
      readonly before: Member;
      readonly why: 'restarted' | 'returned';
    }
  /** A member does not answer. Repeated with `again` when another member suspects it, too. */
  | {
      readonly type: 'member-suspected';
      readonly member: Member;
      /** Name of the member that suspects it now. `accusers` lists all, with their reasons. */
      readonly accuser: string;
      readonly accusers: readonly Accusation[];
      /** Failed probe of this node; undefined if another member reported the suspicion. */
      readonly path: ProbePath | undefined;
      readonly again: boolean;
    }
  /** A suspected member has answered, so it is alive. */
  | {
      readonly type: 'member-refuted';
      readonly member: Member;
      readonly before: Member;
      /** Duration of the suspicion on this node, in ms. */
      readonly afterMs: number;
    }
  /** A member was declared dead. */
  | {
      readonly type: 'member-failed';
      readonly member: Member;
      readonly accusers: readonly Accusation[];
      /** True if this node declared it dead; false if another member did. */
      readonly own: boolean;
      /** Duration of the suspicion on this node, in ms; 0 if it was not suspected here. */
      readonly afterMs: number;
    }
  /** A member has left with `leave()`. */
  | { readonly type: 'member-left'; readonly member: Member }
  /** A member was evicted by an operator. If it is this node, the node stops. */
  | { readonly type: 'member-evicted'; readonly member: Member }
  /** The address, TCP reachability or tags of a member have changed. */
  | {
      readonly type: 'member-updated';
      readonly member: Member;
      readonly before: Member;
      readonly changed: readonly ('address' | 'streams' | 'tags')[];
    }
  /** Many members suspect this member again and again. It can be this node. */
  | { readonly type: 'member-unsound'; readonly member: Member }
  /** An unsound member has not been suspected for some time, or has restarted. */
  | { readonly type: 'member-sound'; readonly member: Member }
  /** The last live member of a zone has failed. Only with the option `zones`. */
  | { readonly type: 'zone-lost'; readonly zone: string }
  /** A lost zone has a live member again. */
  | { readonly type: 'zone-returned'; readonly zone: string }
  /** Other members suspected this node or declared it dead. It has refuted that. */
  | {
      readonly type: 'accused';
      readonly status: 'suspect' | 'dead';
      readonly accusers: readonly Accusation[];
      /** `cluster.health` at that moment. */
      readonly health: number;
    }
  /** Another live node has the same name. If `yields`, this node stops. */
  | { readonly type: 'name-conflict'; readonly name: string; readonly yields: boolean }
  /** This node knows no other live member. */
  | { readonly type: 'isolated' }
  /**
   * This node was suspended or offline for `forMs`, longer than dead members are remembered. It has
   * removed all other members (`forgotten` live ones) and joins again. Then it reports the live
   * members as joined.
   */
  | { readonly type: 'slept'; readonly forMs: number; readonly forgotten: number }
  /** TCP connections to (`out`) or from (`in`) other members are blocked, or work again. */
  | {
      readonly type: 'streams-blocked';
      readonly blocked: boolean;
      readonly direction: 'in' | 'out';
    }
  /** The data directory cannot be written, or works again. Missed records are written then. */
  | { readonly type: 'saving-blocked'; readonly blocked: boolean; readonly why: string }
  /** A key in the state of a member has changed, also in the state of this node. */
  | {
      readonly type: 'state-changed';
      /** Name of the member. */
      readonly name: string;
      readonly key: string;
      /**
       * Undefined if the key was deleted, the member has restarted or is forgotten, or a large
       * value has not arrived yet.
       */
      readonly value: Content | undefined;
      readonly before: Content | undefined;
      /** Number of writes by this instance of the member; 0 if it has ended or is forgotten. */
      readonly version: number;
    }
  /** A key of the shared map has changed. */
  | {
      readonly type: 'map-changed';
      readonly key: string;
      readonly value: Content | undefined;
      readonly before: Content | undefined;
      /** Time of the write by the clock of the writer, in ms since 1970. */
      readonly at: number | undefined;
      /**
       * `nodeId` of the writer. Both are undefined if this node has cleared its copy of the map.
       */
      readonly by: NodeId | undefined;
    }
  /**
   * Writes to the map were rejected because the clock of the writer is too far ahead. If `own`,
   * other members rejected writes of this node.
   */
  | {
      readonly type: 'stamp-refused';
      readonly key: string;
      readonly aheadMs: number;
      /** Member that sent the write or, if `own`, rejected it. */
      readonly source: Address;
      readonly own: boolean;
      readonly count: number;
    }
  /**
   * A value was not stored because `valuesBytesMax`, `dataBytesMax` or a number of keys is reached.
   * The node tries again later. `name` is the owner of the state; undefined for the map.
   */
  | {
      readonly type: 'value-refused';
      readonly name: string | undefined;
      readonly key: string;
      /** Size of the value in bytes. */
      readonly length: number;
    }
  /** Invalid input from the network was dropped, `count` times since the last such event. */
  | {
      readonly type: 'rejected';
      readonly reason: string;
      readonly source: string;
      readonly count: number;
    }
  /** This node has joined the cluster. `members` is the number of live members. */
  | { readonly type: 'joined'; readonly members: number }
  /** This node has left or stopped. */
  | ({ readonly type: 'closed' } & Closed);

/** Why the node has stopped. */
export interface Closed {
  readonly reason: 'left' | 'evicted' | 'name-taken' | 'failed';
  /** Set if the reason is `failed`. */
  readonly error?: unknown;
  /**
   * Published or written by this node, but not received by any other member in time. If the last
   * member leaves, what its data directory keeps does not count.
   */
  readonly undelivered?: Undelivered;
}

export type ClusterEventType = ClusterEvent['type'];
export type ClusterEventOf<T extends ClusterEventType> = Extract<ClusterEvent, { type: T }>;
