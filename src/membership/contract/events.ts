/** Events that membership sends to the application. */
import type { Accusation, ProbeFailure } from '../members/accusation.ts';
import type { DisablingTrouble, Quality } from '../members/quality.ts';
import type { Streams, Tags } from '../members/member-info.ts';
import type { Address, NodeId, Peer, Status } from '../../core/index.ts';
import type { IdentityFault } from '../trust/identity-faults.ts';

/** Snapshot of a member for the application. */
export interface Member {
  /** Name, unique in the cluster. */
  readonly name: string;
  /** IP address and port at which the other members reach it. */
  readonly address: Address;
  /** Random ID, which changes each time the member starts. */
  readonly nodeId: NodeId;
  readonly peer: Peer;
  /** `alive` or `suspect` for a live member; otherwise `dead`, `left` or `evicted`. */
  readonly status: Status;
  /**
   * `unsound` (degraded) if the member is running, but is often unreachable or unable to work;
   * otherwise `sound`.
   */
  readonly quality: Quality;
  /** The problem that makes the member `unsound`, if it's unable to work. */
  readonly trouble?: DisablingTrouble;
  /** Labels that the member set with the `tags` option or `setTags`. */
  readonly tags: Tags;
  /**
   * Whether others can open TCP connections to it: `yes`, `no`, or `unknown` before the first try.
   */
  readonly streams: Streams;
  /**
   * Start time in ms since 1970, by the member's own clock. It's increased if necessary, so a
   * restarted member always has a greater value than before.
   */
  readonly start: number;
  /** Incarnation number. The member increments it to refute a suspicion or to change its tags. */
  readonly counter: number;
}

/** Details of a failed probe sent by this node. */
export interface ProbePath {
  /** Time from the ping to the suspicion, in ms. */
  readonly tookMs: number;
  /** Result of the TCP ping. `open` means it was still pending. */
  readonly stream: ProbeFailure | 'open' | 'untried';
  /** The members that were asked to ping it indirectly. */
  readonly helpers: readonly AskedHelper[];
  /** Smoothed round-trip time of earlier pings to this member in ms, if known. */
  readonly rttMs: number | undefined;
  /** Local health score at the time, from 0 (healthy) to 8. */
  readonly health: number;
}

/** A member that was asked to send an indirect ping, and the result. */
export interface AskedHelper {
  /** Name of the member that was asked. */
  readonly name: string;
  /** How its ping failed. Undefined if the helper itself did not answer. */
  readonly met: ProbeFailure | undefined;
  /** Time from the request to the helper's first answer, in ms. */
  readonly tookMs: number | undefined;
}

/** Events that reach the application unchanged. `M` is the member type. */
export type CommonEvent<M> =
  /** A previously unknown member has joined. */
  | { readonly type: 'member-joined'; readonly member: M }
  /** A member was declared dead. */
  | {
      readonly type: 'member-failed';
      /** The member's current details. */
      readonly member: M;
      /** The members whose probes failed, and how. */
      readonly accusers: readonly Accusation[];
      /** True if this node declared it dead; false if another member did. */
      readonly own: boolean;
      /** How long this node suspected the member, in ms; 0 if it didn't. */
      readonly afterMs: number;
      /** True if it was declared dead early: its machine was silent for `tuning.lostAfterMs`. */
      readonly lost?: boolean;
      /**
       * Set in an outage: the number of members that no survivor could reach. Each survivor
       * declares them dead by itself, so `accusers` only names this node.
       */
      readonly outage?: number;
    }
  /** A member has left with `leave()`. */
  | { readonly type: 'member-left'; readonly member: M }
  /** A member was evicted by an operator. If it is this node, the node stops. */
  | { readonly type: 'member-evicted'; readonly member: M }
  /** Many members repeatedly suspect this member, or it's unable to work. It may be this node. */
  | { readonly type: 'member-unsound'; readonly member: M }
  /** An unsound member has recovered, or has restarted. */
  | { readonly type: 'member-sound'; readonly member: M }
  /** The last live member of a zone has failed. Requires `tuning.zones`. */
  | { readonly type: 'zone-lost'; readonly zone: string }
  /** A lost zone has a live member again. */
  | { readonly type: 'zone-returned'; readonly zone: string }
  /** Other members suspected this node or declared it dead, and it has refuted the claim. */
  | {
      readonly type: 'accused';
      /** The status that the other members assigned to this node. */
      readonly status: 'suspect' | 'dead';
      /** The members whose probes failed, and how. */
      readonly accusers: readonly Accusation[];
      /** `cluster.health` at that moment. */
      readonly health: number;
    }
  /** Another live node has the same name. If `yields` is true, this node stops. */
  | { readonly type: 'name-conflict'; readonly name: string; readonly yields: boolean }
  /**
   * The member at `address` is reachable over TCP but not UDP, so packets to such members use TCP.
   * Emitted for the first such member, and with `blocked: false` once there are none left.
   */
  | { readonly type: 'packets-blocked'; readonly blocked: boolean; readonly address: Address }
  /** This node doesn't know of any other live members. */
  | { readonly type: 'isolated' }
  /**
   * This node has cleared its member list and is rejoining. Either it was suspended or offline
   * (`forMs`) for longer than dead members are remembered, or its cluster time was wrong (`forMs`
   * is 0). `forgotten` is the number of live members it dropped. They're reported as joined again
   * once it's back.
   */
  | { readonly type: 'slept'; readonly forMs: number; readonly forgotten: number }
  /** This node has joined the cluster. `members` is the number of live members. */
  | { readonly type: 'joined'; readonly members: number };

export type MembershipEvent =
  | CommonEvent<Member>
  /** Other members cannot open TCP connections to this node, or can again. */
  | { readonly type: 'streams-blocked'; readonly blocked: boolean; readonly direction: 'in' }
  /** A known member restarted, or is alive again after it was dead or had left. */
  | { readonly type: 'member-rejoined'; readonly member: Member; readonly before: Member }
  /** A member did not answer. */
  | {
      readonly type: 'member-suspected';
      readonly member: Member;
      readonly accusers: readonly Accusation[];
      /** The failed probe, if this node itself suspects the member. */
      readonly path: ProbePath | undefined;
      /** True if the member was already suspected, and this only adds accusers. */
      readonly again: boolean;
      /** Set if a census suspects it: the number of absent members. */
      readonly outage?: number;
    }
  /** A suspected member has refuted the suspicion. */
  | {
      readonly type: 'member-refuted';
      readonly member: Member;
      readonly before: Member;
      /** How long this node suspected the member. */
      readonly afterMs: number;
      /** True if a census has dropped its suspicion. */
      readonly withdrawn?: boolean;
    }
  /** Tags, address or `streams` changed. */
  | { readonly type: 'member-updated'; readonly member: Member; readonly before: Member }
  /**
   * Updates were rejected because their generation is more than a day in the future. Either that
   * member's clock or this node's clock is wrong, or the updates are forged.
   */
  | {
      readonly type: 'start-refused';
      readonly name: string;
      readonly start: number;
      /** Sender of the last one. */
      readonly from: Address;
      /** Occurrences since the last such event. */
      readonly count: number;
    }
  /** A joining node was ignored, because it advertises the address of this node. */
  | { readonly type: 'own-address-claimed'; readonly name: string }
  /** A seed has not accepted this node. It keeps trying unless `final`. */
  | {
      readonly type: 'join-failed';
      readonly code: 'NAME_TAKEN' | 'STREAM_BLOCKED' | 'UNREACHABLE';
      readonly seed: Address;
      readonly final: boolean;
    }
  /** This node has left and stops. `unsynced`: members that were still copying its data. */
  | {
      readonly type: 'departed';
      readonly undelivered?: Undelivered;
      readonly unsynced?: readonly string[];
    };

/** Data that no other member was known to have when this node left. */
export interface Undelivered {
  /** Number of undelivered events that this node published. */
  readonly events: number;
  /** True if this node's tags were too large to gossip, and no member fetched them. */
  readonly tags: boolean;
  /** Undelivered keys in this node's own state. */
  readonly state: readonly string[];
  /**
   * Shared map keys that this node was the last to write, or whose previous value only it holds.
   */
  readonly map: readonly string[];
}

/** Events about signed identities. A problem is reported at most once a minute. */
export type IdentityEvent =
  /** A certificate or the trust has changed, so a member may have another role. */
  | { readonly type: 'roles-changed' }
  /** This node has rejected input. `isSender`: a whole message, not an item in it. */
  | {
      readonly type: 'identity-rejected';
      readonly fault: IdentityFault;
      readonly from: Address;
      readonly nodeId: NodeId;
      readonly isSender: boolean;
      readonly count: number;
    }
  /** Another node refuses this one. Without `by`: the own certificate is not valid at this time. */
  | {
      readonly type: 'identity-refused';
      readonly fault: IdentityFault;
      readonly by: Address | undefined;
      readonly nodeId: NodeId;
    };
