/** Timers and events of topics. */
import type { NodeId } from '../../../core/index.ts';
import type { MembershipEnv } from '../../../membership/contract/env.ts';
import type { TopicMessage } from './messages.ts';
import type { Format, Origin, PublishedEvent } from '../events/published-event.ts';

export type TopicEnv = MembershipEnv<
  TopicMessage,
  TopicEvent | PackPublished | EventsDrained | EventsConfirmed | ReceiverLags
>;

/** Timer numbers, with their argument in brackets. */
export const Timer = {
  /** Sends or retransmits packets on an overlay link [index]. */
  LinkSend: 30,
  /** Checks the overlay links. */
  OverlayCheck: 31,
  /** Requests missing events. */
  EventFetch: 32,
  /** Compares events with a random member. */
  EventAntiEntropy: 33,
  /** Checks if the publish queue has room again. */
  PublishQueue: 34,
  /** Sends the events that were published in this turn of the event loop. */
  PublishTurn: 35,
  /** Asks which events were published before this node joined. */
  LogStart: 36,
  /** Requests such events. */
  ReplayFetch: 37,
  /** Checks if all members have acknowledged the events that were sent to them directly. */
  MeshCheck: 38,
  /** Asks members whether they have the events that this node waits for. */
  ConfirmEvents: 39,
} as const;

export type TopicEvent =
  /** A published event, also of this node. Each comes once, in the order of its publisher. */
  | {
      readonly type: 'event-published';
      readonly topic: string;
      /** '' for an event without a key. */
      readonly key: string;
      readonly format: Format;
      readonly body: Uint8Array;
      readonly origin: Origin;
      /** Sequence number within this instance of the publisher, starting at 1. */
      readonly seq: number;
      /** True if it was published before this node joined. */
      readonly replayed: boolean;
    }
  /** Events of any topic that no reachable member stores any more. */
  | {
      readonly type: 'events-missed';
      readonly origin: Origin;
      readonly from: number;
      readonly to: number;
      /** True if they were published before this node joined. */
      readonly replayed: boolean;
      /** True if no member can tell if they predate the join. Stored ones follow as a replay. */
      readonly isUnsure?: true;
    }
  /**
   * The events up to `to` are a replay, which later events may overtake until `events-replayed`.
   * It is emitted again if `to` rises, which it does only before the first later event.
   */
  | { readonly type: 'events-replaying'; readonly nodeId: NodeId; readonly to: number }
  | { readonly type: 'events-replayed'; readonly nodeId: NodeId };

/** After `emitPacks`, replaces the `event-published` of every event in a pack. */
export interface PackPublished {
  readonly type: 'pack-published';
  readonly origin: Origin;
  readonly pack: PublishedEvent;
}

/** The wait for this node's events up to `seq` is over. Unless `isKept`, they may be lost. */
export interface EventsConfirmed {
  readonly type: 'events-confirmed';
  readonly seq: number;
  readonly isKept: boolean;
}

/** Emitted when a full send queue that rejected a `publish` has room again. */
export interface EventsDrained {
  readonly type: 'events-drained';
}

/** Emitted when this node carries on without a lagging member. */
export interface ReceiverLags {
  readonly type: 'receiver-lags';
  readonly name: string;
  /**
   * - `slow`: publishers no longer wait for it.
   * - `behind`: this node has dropped some of its own events before the member got them.
   * - `no-tcp`: it can't receive a large event.
   */
  readonly why: 'slow' | 'behind' | 'no-tcp';
}
