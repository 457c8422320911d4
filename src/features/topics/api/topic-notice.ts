import type { NodeId } from '../../../core/index.ts';

/**
 * An event on a topic, or a gap in the event sequence. Check `type` before using `value`. All
 * listeners in a process share the same `value`, so don't mutate it.
 */
export type TopicNotice<T> =
  | {
      readonly type: 'event';
      /** The value that was published. */
      readonly value: T;
      /** The `key` option passed to `publish`. */
      readonly key: string | undefined;
      /** Name of the publisher, which may be this node. */
      readonly origin: string;
      /** The publisher's ID. After a restart it changes, and `seq` starts again at 1. */
      readonly nodeId: NodeId;
      /**
       * The publisher's sequence number, shared across topics. Events arrive once, in this order.
       */
      readonly seq: number;
      /** True if it was published before this node joined or before the listener was added. */
      readonly replayed: boolean;
    }
  /** Events were lost because no reachable member still has them. They may be from any topic. */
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
      /** True if the gap is part of a replay. Only listeners with `replay` get such gaps. */
      readonly replayed: boolean;
    };

/** Identifies a published event, for example in `cluster.traced()`. */
export interface PublishResult {
  /** Name of the publisher. */
  readonly origin: string;
  /** The publisher's sequence number for this event. */
  readonly seq: number;
}

/** Options for `topic.publish`. */
export interface PublishOptions {
  /**
   * Use this when only the latest event matters: a newer event with the same topic and key replaces
   * one that hasn't been sent yet, without causing a `gap`. At most 128 bytes. Default: none.
   */
  readonly key?: string | undefined;
  /**
   * Records the event's path to each member, for `cluster.trace` and `hearsay trace`. Default:
   * false.
   */
  readonly trace?: boolean | undefined;
  /**
   * Waits for room if the send queue is full, instead of rejecting with QUEUE_FULL. Events are
   * still published in call order. Default: false.
   */
  readonly wait?: boolean | undefined;
}

/** Handles a topic's events. Any errors it throws are logged. */
export type TopicListener<T> = (notice: TopicNotice<T>) => unknown;
