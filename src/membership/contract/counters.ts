import type { ProbeFailure } from '../members/accusation.ts';
import type { DurationCounts } from '../../core/index.ts';
import type { MembershipEvent } from './events.ts';

/** Counters of the membership protocol since this node joined. */
export interface ProtocolCounters {
  /** Probes by this node, one member each period. */
  readonly probes: {
    /** Pings, and acks from the member itself, also late ones. */
    readonly direct: RequestCounts;
    /** Ping requests to helpers, and acks through them. */
    readonly indirect: RequestCounts;
    readonly stream: RequestCounts;
    /** Failed probes by result. */
    readonly failed: Readonly<Record<ProbeFailure, number>>;
    /** Direct pings with an ack. Undefined in large simulations. */
    readonly roundTrips: Readonly<DurationCounts> | undefined;
  };
  /** Indirect pings for other members. */
  readonly relays: RequestCounts;
  /** Suspicions that a member has failed. */
  readonly suspicions: {
    /** Started by failed probes of this node. */
    readonly raised: number;
    /** First reported by other members. */
    readonly heard: number;
    /** Accusers added to an open suspicion. */
    readonly confirmed: number;
    readonly refuted: number;
  };
  /** Members that were declared dead. */
  readonly deaths: {
    /** Declared by the suspicion timeout of this node. */
    readonly declared: number;
    /** Reported by other members. */
    readonly heard: number;
    /** False deaths: the same instance came back. */
    readonly wrong: number;
  };
  /** Deaths postponed because this node was paused, or received no messages. */
  readonly held: { readonly paused: number; readonly deaf: number };
  /** Suspicions of this node that it refuted. */
  readonly refutations: number;
  /** Comparisons of the member list with another member (push-pull). */
  readonly exchanges: {
    /** Requests sent. */
    readonly asked: number;
    /** Requests received with an equal checksum. */
    readonly equal: number;
    /** Requests received with another checksum. */
    readonly differing: number;
  };
  /** Changes of members that were spread by gossip. */
  readonly updates: UpdateCounters;
  /** Events of all topics. Undefined before the first event. */
  readonly events: EventCounters | undefined;
}

/** Member updates in the broadcasts of SWIM. */
export interface UpdateCounters {
  /** Put into the broadcast queue. */
  readonly queued: number;
  /** Taken from the queue, once for each receiver. */
  readonly sent: number;
  /** Received from other members, by broadcast and push-pull. */
  readonly received: number;
  /** Received ones that changed the member list. The others were duplicates. */
  readonly applied: number;
}

/** Events of all topics. */
export interface EventCounters {
  readonly published: number;
  /** Received and passed to the application. */
  readonly delivered: number;
  /** Sent, once for each receiver. */
  readonly sent: number;
  /** Received again. */
  readonly duplicates: number;
  /** Gaps reported to the application. */
  readonly gaps: number;
}

export interface RequestCounts {
  readonly sent: number;
  readonly answered: number;
}

/**
 * Counters of rare events, created with the first one. Counters of each probe and push-pull are
 * fields of `Prober` and `PushPull`, because in a large simulation each further object costs a
 * cache miss.
 */
export type RareCounters = ReturnType<typeof newRareCounters>;

export function newRareCounters() {
  return {
    suspicions: { raised: 0, heard: 0, confirmed: 0, refuted: 0 },
    deaths: { declared: 0, heard: 0, wrong: 0 },
    held: { paused: 0, deaf: 0 },
    refutations: 0,
    updatesApplied: 0,
  };
}

export function countEvent(counters: RareCounters, event: MembershipEvent): void {
  if (event.type === 'member-suspected') {
    if (event.path === undefined) counters.suspicions.heard++;
    else counters.suspicions.raised++;
  } else if (event.type === 'member-refuted') {
    counters.suspicions.refuted++;
  } else if (event.type === 'member-failed') {
    if (event.own) counters.deaths.declared++;
    else counters.deaths.heard++;
  } else if (event.type === 'member-rejoined') {
    const { before, member } = event;
    if (before.status === 'dead' && before.nodeId === member.nodeId) counters.deaths.wrong++;
  }
}
