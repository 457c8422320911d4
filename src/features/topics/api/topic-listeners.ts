/** Listeners of all topics. They stay when the node leaves and joins again. */
import type { NodeId } from '../../../core/index.ts';
import { EMPTY_KEY } from '../events/published-event.ts';
import { valuesOf } from '../events/event-pack.ts';
import type { PackPublished, TopicEvent } from '../wire/env.ts';
import { fromValue } from '../../kit/content.ts';
import type { TopicNotice } from './topic-notice.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import type { TopicFeature } from '../protocol.ts';

/** @param bytes size of the encoded value */
export type SizedListener = (notice: TopicNotice<unknown>, bytes: number) => unknown;

export class TopicListeners {
  readonly #handle: FeatureHandle<TopicFeature>;
  /** A list is replaced, never changed, because queued notices refer to it. */
  readonly #byTopic = new Map<string, readonly TopicSubscription[]>();
  #queue: QueuedNotice[] = [];
  #hasOpened = false;

  constructor(handle: FeatureHandle<TopicFeature>) {
    this.#handle = handle;
    const { events } = handle;
    events.on('instance-opened', () => {
      this.#hasOpened = true;
      for (const { replays } of this.#all) replays?.clear();
      if (this.#byTopic.size > 0) this.#startTopics();
    });
    events.on(['event-published', 'events-missed'], (event) => {
      const to = this.#subscriptionsFor(event);
      if (to.length > 0) this.#queueNotice(to, event);
    });
    events.on(['events-replaying', 'events-replayed'], (event) => {
      for (const subscription of this.#all) this.#handleReplay(subscription, event);
    });
    events.on('pack-published', (event) => this.#queuePack(event));
    // After the queued events. Readers outlast a join that fails.
    events.on(['stopped', 'failed'], () => void Promise.resolve().then(() => this.#endReaders()));
  }

  /** True if the node has left or stopped, and does not join again. */
  get hasEnded(): boolean {
    return this.#hasOpened && this.#handle.node.phase === 'stopped';
  }

  /**
   * Adds a listener. Returns a function that removes it.
   *
   * @param onEnd called when the node has left or stopped
   */
  listen(topic: string, listener: SizedListener, replay: boolean, onEnd?: () => void): () => void {
    const { errors } = this.#handle.node.listeners;
    const report = (error: unknown): void => errors.add(`topic "${topic}"`, report, error);
    const subscription: TopicSubscription = { listener, report, ...(onEnd && { onEnd }) };
    if (replay) subscription.replays = new Map();
    this.#byTopic.set(topic, [...(this.#byTopic.get(topic) ?? []), subscription]);
    this.#startTopics();
    if (replay && this.#handle.isRunning) this.#replayTo(topic, subscription);
    return () => {
      subscription.isEnded = true;
      const others = this.#byTopic.get(topic)?.filter((other) => other !== subscription) ?? [];
      if (others.length > 0) this.#byTopic.set(topic, others);
      else this.#byTopic.delete(topic);
    };
  }

  get #all(): TopicSubscription[] {
    return [...this.#byTopic.values()].flat();
  }

  #startTopics(): void {
    if (!this.#handle.isRunning) return;
    this.#handle.command('topic', (topics, env) => {
      topics.emitPacks();
      topics.start(env);
      if (this.#all.some(({ replays }) => replays !== undefined)) topics.hurryReplay(env);
    });
  }

  #replayTo(topic: string, subscription: TopicSubscription): void {
    const kept = this.#handle.command('topic', (topics) => [...topics.storedEvents(topic)]);
    this.#handle.node.detach(() => {
      for (const event of kept) {
        if ('origin' in event) this.#queueNotice([subscription], event);
        else this.#handleReplay(subscription, event);
      }
    });
  }

  #handleReplay({ replays }: TopicSubscription, event: Exclude<TopicEvent, EventOrGap>): void {
    const { nodeId } = event;
    const held = replays?.get(nodeId)?.held ?? [];
    if (event.type === 'events-replaying') {
      replays?.set(nodeId, { to: event.to, held });
      return;
    }
    replays?.delete(nodeId);
    for (const queued of held) this.#enqueue(queued);
  }

  #endReaders(): void {
    for (const { onEnd } of this.#all) onEnd?.();
  }

  /** Sequence numbers count all topics, so lost events may belong to any topic. */
  #subscriptionsFor(event: EventOrGap): readonly TopicSubscription[] {
    const isGap = event.type === 'events-missed';
    const all = isGap ? this.#all : (this.#byTopic.get(event.topic) ?? []);
    if (isGap && event.isUnsure) return all.filter(({ replays }) => replays === undefined);
    return event.replayed ? all.filter(({ replays }) => replays !== undefined) : all;
  }

  #queuePack({ origin: { name: origin, nodeId }, pack }: PackPublished): void {
    const all = this.#byTopic.get(pack.topic);
    if (all === undefined) return;
    const isHeld = all.some(({ replays }) => replays?.has(nodeId));
    const values = valuesOf(pack);
    const bytes = Math.ceil(pack.body.length / values.length);
    let { seq } = pack;
    for (const value of values) {
      const notice = {
        type: 'event',
        value,
        key: undefined,
        origin,
        nodeId,
        replayed: false,
        seq: seq++,
      } as const;
      if (isHeld) this.#enqueueOrHold({ to: all, notice, bytes });
      else this.#enqueue({ to: all, notice, bytes });
    }
  }

  #queueNotice(to: readonly TopicSubscription[], event: EventOrGap): void {
    const bytes = event.type === 'event-published' ? event.body.length + event.key.length : 0;
    this.#enqueueOrHold({ to, notice: noticeOf(event), bytes });
  }

  /** Holds a notice back from each listener that waits for earlier events of its publisher. */
  #enqueueOrHold(queued: QueuedNotice): void {
    const { notice, to: all } = queued;
    const seq = notice.type === 'event' ? notice.seq : notice.from;
    const to = all.filter((subscription) => {
      const replay = subscription.replays?.get(notice.nodeId);
      if (replay === undefined || seq <= replay.to) return true;
      replay.held.push({ ...queued, to: [subscription] });
      return false;
    });
    this.#enqueue(to.length === all.length ? queued : { ...queued, to });
  }

  /** Delivers in a microtask, because a listener may call any method of the cluster. */
  #enqueue(queued: QueuedNotice): void {
    if (this.#queue.push(queued) === 1) void RESOLVED.then(this.#deliverNotices);
  }

  readonly #deliverNotices = (): void => {
    const queue = this.#queue;
    this.#queue = [];
    for (const { bytes, notice, to } of queue) {
      for (const { isEnded, listener, report } of to) {
        try {
          const result = isEnded === true ? undefined : listener(notice, bytes);
          if (result instanceof Promise) result.catch(report);
        } catch (error) {
          report(error);
        }
      }
    }
  };
}

const RESOLVED = Promise.resolve();

type EventOrGap = Extract<TopicEvent, { origin: unknown }>;

interface QueuedNotice {
  readonly to: readonly TopicSubscription[];
  readonly notice: TopicNotice<unknown>;
  readonly bytes: number;
}

interface TopicSubscription {
  readonly listener: SizedListener;
  readonly report: (error: unknown) => void;
  readonly onEnd?: () => void;
  /** Only with `replay`: the incomplete replays by publisher, and the later notices. */
  replays?: Map<NodeId, { readonly to: number; readonly held: QueuedNotice[] }>;
  isEnded?: boolean;
}

function noticeOf(event: EventOrGap): TopicNotice<unknown> {
  const { name: origin, nodeId } = event.origin;
  const { replayed } = event;
  if (event.type === 'events-missed')
    return { type: 'gap', origin, nodeId, replayed, from: event.from, to: event.to };
  const { body, format, key, seq } = event;
  const value = fromValue({ kind: format, bytes: body });
  return {
    type: 'event',
    value,
    key: key === EMPTY_KEY ? undefined : key,
    origin,
    nodeId,
    replayed,
    seq,
  };
}
