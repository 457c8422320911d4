import type { NodeId } from '../../../core/index.ts';

/**
 * Event of a topic, or a gap in the sequence of events. Check `type` before you use `value`. The
 * listeners of one process share a `value`, so do not change it.
 */
export type TopicNotice<T> =
  | {
      readonly type: 'event';
      /** The value that was published. */
      readonly value: T;
      /** Option `key` of `publish`. */
      readonly key: string | undefined;
      /** Name of the publisher. It can be this node. */
      readonly origin: string;
      /** ID of the publisher. After a restart it is new, and `seq` counts from 1 again. */
      readonly nodeId: NodeId;
      /** Counts the events of the publisher on all topics. Events arrive once and in this order. */
      readonly seq: number;
      /** True if it was published before this node joined or before the listener was added. */
      readonly replayed: boolean;
    }
  /**
   * Events that are lost because no reachable member still has them. They may belong to any topic.
   */
  | {
      readonly type: 'gap';
      readonly value?: undefined;
      /** Name of the publisher; empty if no member knows it any more. */
      readonly origin: string;
      readonly nodeId: NodeId;
      /** First missing `seq`. */
      readonly from: number;
      /** Last missing `seq`. */
      readonly to: number;
      /** True if they were published before. Only listeners with `replay` get such a gap. */
      readonly replayed: boolean;
    };

/** Identifies a published event, for example in `cluster.traced()`. */
export interface PublishResult {
  /** Name of the publisher. */
  readonly origin: string;
  /** Number of the event among those of its publisher. */
  readonly seq: number;
}

/** Options of `topic.publish`. */
export interface PublishOptions {
  /**
   * For events of which only the latest matters: a newer event with the same topic and key replaces
   * one that is not sent yet. No `gap` reports that. At most 128 bytes. Default: none.
   */
  readonly key?: string | undefined;
  /**
   * Records the path of the event to each member, for `cluster.trace` and `hearsay trace`. Default:
   * false.
   */
  readonly trace?: boolean | undefined;
  /**
   * Waits for room if the send queue is full, instead of rejecting with QUEUE_FULL. Calls keep
   * their order. Default: false.
   */
  readonly wait?: boolean | undefined;
}

/** Handles the events of a topic. Errors that it throws are logged. */
export type TopicListener<T> = (notice: TopicNotice<T>) => unknown;
