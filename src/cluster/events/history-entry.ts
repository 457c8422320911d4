import type { ClusterEventOf, ClusterEventType } from './events.ts';
import type { NodeId, Status } from '../../core/index.ts';
import type { Tags } from '../../membership/members/member-info.ts';

/** A recorded event in a member's history. */
export type HistoryEntry = {
  /** Time on the node that recorded it, in ms since 1970. */
  readonly at: number;
  /** The member's `nodeId` at the time, which changes on every restart. */
  readonly life: NodeId;
} & HistoryEvent;

/** A history entry that includes the member's name. */
export type NamedHistoryEntry = HistoryEntry & { readonly name: string };

export type HistoryEvent =
  | {
      readonly type: 'joined';
      readonly address: string;
      /** The member's start, if that was before the recording node's, which didn't see it join. */
      readonly runningSince?: number;
    }
  | {
      readonly type: 'rejoined';
      readonly address: string;
      readonly why: ClusterEventOf<'member-rejoined'>['why'];
      readonly before: { readonly status: string; readonly life: NodeId };
    }
  | (EventFields<'member-suspected', 'accuser' | 'accusers' | 'path' | 'again' | 'outage'> & {
      readonly type: 'suspected';
      /** Number of suspected members at the time, including this one. */
      readonly suspects: number;
      /** Number of live members at the time. */
      readonly members: number;
      /**
       * Number of other suspects whose port was closed or taken over by another process. Omitted if
       * 0.
       */
      readonly refusing?: number;
      /** Health score of the recording node, from 0 (healthy) to 8. */
      readonly health: number;
      /**
       * True if the recording node had just rejected the member's packets for using the wrong key.
       */
      readonly otherKey?: boolean;
      /** Set if the member's identity had expired by then. */
      readonly expired?: Expiry;
    })
  | (EventFields<'member-refuted', 'afterMs' | 'withdrawn'> & { readonly type: 'refuted' })
  | (EventFields<'member-failed', 'accusers' | 'own' | 'afterMs' | 'lost' | 'outage'> & {
      readonly type: 'failed';
      /**
       * True if the recording node had just rejected the member's packets for using the wrong key.
       */
      readonly otherKey?: boolean;
      /** Set if the member's identity had expired by then. */
      readonly expired?: Expiry;
    })
  | { readonly type: 'left' | 'evicted' }
  | { readonly type: 'unsound' | 'sound' }
  | (EventFields<'member-updated', 'changed'> & {
      readonly type: 'updated';
      readonly address: string;
    })
  /** Other members suspected this node. */
  | (EventFields<'accused', 'status' | 'accusers' | 'health'> & { readonly type: 'accused' })
  | (EventFields<'slept', 'forMs'> & { readonly type: 'slept' });

type EventFields<T extends ClusterEventType, K extends keyof ClusterEventOf<T>> = Pick<
  ClusterEventOf<T>,
  K
>;

/** A member's status changes as recorded by another member, oldest first. */
export interface RecordedView {
  /** Name of the member that recorded them. */
  readonly from: string;
  readonly changes: readonly RecordedStatus[];
}

export interface RecordedStatus {
  /** Time on the recording member's clock, in ms since 1970. */
  readonly at: number;
  readonly status: Status;
}

/** One failure of a member, with the tags that it had at the time. */
export interface Failure {
  readonly at: number;
  readonly tags: Tags;
  readonly isTimeout: boolean;
}

/** What a member was before it restarted or changed its tags, which the member list forgets. */
export interface PastLife {
  readonly name: string;
  readonly address: string;
  readonly tags: Tags;
  readonly start: number;
  readonly end: number;
  /** False if only the tags changed. */
  readonly hasEnded: boolean;
}

/** False if the member's machine reported that the process is gone. */
export function isTimeout({
  accusers = [],
}: Partial<EventFields<'member-failed', 'accusers'>>): boolean {
  return accusers.every(({ met }) => met === 'silence');
}

/** When an identity expires, according to its certificate or `until` in the trust file. */
export interface Expiry {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly by: 'certificate' | 'until';
}

/** Status of a member after an event. Missing events do not change it. */
export const STATUS_AFTER: Readonly<Partial<Record<HistoryEntry['type'], Status>>> = {
  joined: 'alive',
  rejoined: 'alive',
  refuted: 'alive',
  suspected: 'suspect',
  failed: 'dead',
  left: 'left',
  evicted: 'evicted',
};

/** Returns the changes of status in a history, oldest first. */
export function statusChanges(history: readonly HistoryEntry[]): RecordedStatus[] {
  const changes: RecordedStatus[] = [];
  for (const { at, type } of history) {
    const status = STATUS_AFTER[type];
    if (status !== undefined && status !== changes.at(-1)?.status) changes.push({ at, status });
  }
  return changes;
}
