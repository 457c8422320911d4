import { unbatched } from '../../features/channel/messages.ts';
import { unpack } from '../../features/topics/event-pack.ts';
import type { HearsayEvent, HearsayMessage } from '../../cluster/protocol/features.ts';

export type DeliveredEvent = Extract<HearsayEvent, { readonly type: 'event-published' }>;

/** How one event reached the nodes. The arrays are indexed by node. */
export interface EventReceipts {
  readonly publisher: number;
  readonly publishedMs: number;
  /** Number of copies; 0 for the publisher. */
  readonly copies: Uint32Array;
  /** Sender of the first copy, its hops since the publisher, and its time. */
  readonly senders: Uint32Array;
  readonly hops: Uint32Array;
  readonly receivedMs: Float64Array;
}

/** Records how each published event reaches each node. */
export class EventRecorder {
  readonly #nodes: number;
  readonly #events = new Map<string, EventReceipts>();

  constructor(nodes: number) {
    this.#nodes = nodes;
  }

  /** In the order of publishing. */
  get events(): readonly EventReceipts[] {
    return [...this.#events.values()];
  }

  /** Handles a delivery to the program. The first node that delivers an event is its publisher. */
  handleDelivery(node: number, { origin, seq }: DeliveredEvent, nowMs: number): void {
    const key = `${origin.nodeId} ${seq}`;
    if (this.#events.has(key)) return;
    this.#events.set(key, {
      publisher: node,
      publishedMs: nowMs,
      copies: new Uint32Array(this.#nodes),
      senders: new Uint32Array(this.#nodes),
      hops: new Uint32Array(this.#nodes),
      receivedMs: new Float64Array(this.#nodes),
    });
  }

  handleMessage(node: number, sender: number, message: HearsayMessage, nowMs: number): void {
    const runs = (unbatched(message) as HearsayMessage[]).flatMap((each) =>
      each.type === 'topic-flow' || each.type === 'topic-page' ? each.runs : [],
    );
    for (const { origin, events } of runs) {
      for (const { form, seq } of events.flatMap((item) => unpack(item))) {
        const event = this.#events.get(`${origin.nodeId} ${seq}`);
        if (form === 'whole' && event !== undefined) countCopy(event, node, sender, nowMs);
      }
    }
  }
}

function countCopy(event: EventReceipts, node: number, sender: number, nowMs: number): void {
  if (node === event.publisher || event.copies[node]!++ > 0) return;
  event.senders[node] = sender;
  event.hops[node] = event.hops[sender]! + 1;
  event.receivedMs[node] = nowMs;
}

/** Copies and hops over all events and the nodes that received them. Empty without events. */
export function copyMeasures(events: readonly EventReceipts[]): Readonly<Record<string, number>> {
  const total = { received: 0, copies: 0, copiesMax: 0, hops: 0, hopsMax: 0 };
  for (const { copies, hops } of events) {
    for (const [node, count] of copies.entries()) {
      if (count === 0) continue;
      total.received++;
      total.copies += count;
      total.copiesMax = Math.max(total.copiesMax, count);
      total.hops += hops[node]!;
      total.hopsMax = Math.max(total.hopsMax, hops[node]!);
    }
  }
  if (total.received === 0) return {};
  return {
    eventCopiesPerNode: total.copies / total.received,
    eventCopiesMax: total.copiesMax,
    eventHopsPerNode: total.hops / total.received,
    eventHopsMax: total.hopsMax,
  };
}
