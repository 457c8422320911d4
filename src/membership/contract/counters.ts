import type { ProbeFailure } from '../members/accusation.ts';
import type { DurationCounts } from '../../core/index.ts';
import type { MembershipEvent } from './events.ts';

/** Membership protocol counters since this node joined. */
export interface ProtocolCounters {
  /** Probes sent by this node, one per protocol period. */
  readonly probes: {
    /** Direct pings, and acks from the member itself, including late ones. */
    readonly direct: RequestCounts;
    /** Indirect ping requests sent to other members, and the acks they relayed. */
    readonly indirect: RequestCounts;
    readonly stream: RequestCounts;
    /** Failed probes by result. */
    readonly failed: Readonly<Record<ProbeFailure, number>>;
    /** Round-trip times of acknowledged direct pings. Undefined in large simulations. */
    readonly roundTrips: Readonly<DurationCounts> | undefined;
  };
  /** Indirect pings sent on behalf of other members. */
  readonly relays: RequestCounts;
  /** Suspicions that a member has failed. */
  readonly suspicions: {
    /** Raised by this node after a failed probe. */
    readonly raised: number;
    /** First reported by other members. */
    readonly heard: number;
    /** Confirmations of an existing suspicion by additional members. */
    readonly confirmed: number;
    readonly refuted: number;
  };
  /** Members that were declared dead. */
  readonly deaths: {
    /** Declared by this node, after its suspicion timeout. */
    readonly declared: number;
    /** Reported by other members. */
    readonly heard: number;
    /** False positives: the member came back without restarting. */
    readonly wrong: number;
  };
  /**
   * Times this node delayed declaring a member dead because it was itself paused (`paused`) or
   * receiving no messages (`deaf`).
   */
  readonly held: { readonly paused: number; readonly deaf: number };
  /** Suspicions about this node that it refuted. */
  readonly refutations: number;
  /** Member list comparisons with other members (push-pull). */
  readonly exchanges: {
    /** Requests sent. */
    readonly asked: number;
    /** Requests received with a matching checksum. */
    readonly equal: number;
    /** Requests received with a different checksum. */
    readonly differing: number;
  };
  /** Membership updates spread by gossip. */
  readonly updates: UpdateCounters;
  /** Events across all topics. Undefined before the first event. */
  readonly events: EventCounters | undefined;
}

/** Membership updates in SWIM broadcasts. */
type UpdateCounters = {
  /** Added to the broadcast queue. */
  readonly queued: number;
  /** Sent from the queue, counted once per receiver. */
  readonly sent: number;
  /** Received from other members, by broadcast and push-pull. */
  readonly received: number;
  /** Received updates that changed the member list. The rest were duplicates. */
  readonly applied: number;
};

/** Event counts across all topics. */
type EventCounters = {
  readonly published: number;
  /** Received and passed to the application. */
  readonly delivered: number;
  /** Sent, counted once per receiver. */
  readonly sent: number;
  /** Received more than once. */
  readonly duplicates: number;
  /** Gaps reported to the application. */
  readonly gaps: number;
};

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
