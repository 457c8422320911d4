/** The latest traced events: when each arrived, and from which member. */
import { BoundedMap, type NodeId } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { HOPS_MAX, makePublishedEvent } from '../events/published-event.ts';
import type { EventPath, Hop, Origin, PublishedEvent } from '../events/published-event.ts';
import type { TopicEnv } from '../wire/env.ts';
import type { TraceQuestion, TraceReport } from './trace-report.ts';

/** A traced event that this node has received or published. */
export interface Traced {
  /** Name of the publisher. */
  readonly origin: string;
  /** ID of the publisher, which changes when it restarts. */
  readonly nodeId: NodeId;
  /** The publisher's sequence number for this event. */
  readonly seq: number;
  /** Name of the topic. */
  readonly topic: string;
}

export class TracedEvents {
  readonly #view: FeatureView;
  /** Oldest first. */
  readonly #traced = new BoundedMap<string, TraceEntry>(TRACED_MAX);

  constructor(view: FeatureView) {
    this.#view = view;
  }

  /** Records the arrival of an event, if it is traced. */
  record(env: TopicEnv, { name, nodeId }: Origin, { seq, topic, trace }: PublishedEvent): void {
    if (trace === undefined) return;
    const last = trace.at(-1);
    const report: TraceReport = {
      parent: last?.by ?? nodeId,
      path: last?.path ?? 'eager',
      heldMs: last?.heldMs ?? 0,
      hops: trace.length,
      wallMs: env.wallMs,
    };
    const traced = { origin: name, nodeId, seq, topic };
    this.#traced.set(traceKey(nodeId, seq), { traced, report, atMs: env.now });
  }

  /** Adds this node to the path of a traced event that it sends now. */
  addHop(env: TopicEnv, nodeId: NodeId, event: PublishedEvent, path: EventPath): PublishedEvent {
    const { seq, trace } = event;
    if (trace === undefined) return event;
    const arrivedMs = this.#traced.get(traceKey(nodeId, seq))?.atMs ?? env.now;
    const heldMs = Math.min(HELD_MS_MAX, Math.round(env.now - arrivedMs));
    const hop: Hop = { by: this.#view.self.info.nodeId, path, heldMs };
    return makePublishedEvent({ ...event, trace: [...trace, hop].slice(-HOPS_MAX) });
  }

  /** Newest first. */
  list(): Traced[] {
    return [...this.#traced.values()].map(({ traced }) => traced).toReversed();
  }

  report({ nodeId, seq }: TraceQuestion): TraceReport | undefined {
    return this.#traced.get(traceKey(nodeId, seq))?.report;
  }
}

function traceKey(nodeId: NodeId, seq: number): string {
  return `${nodeId} ${seq}`;
}

interface TraceEntry {
  readonly traced: Traced;
  readonly report: TraceReport;
  readonly atMs: number;
}

/** About 200 B each. */
const TRACED_MAX = 64;
/** 32 bits on the wire. */
const HELD_MS_MAX = 0xffffffff;
