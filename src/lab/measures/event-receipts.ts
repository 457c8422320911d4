import { carriedKeys, deliveredKey, type NodeEvent } from '../designs/event-keys.ts';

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
  readonly #design: string;
  readonly #events = new Map<string, EventReceipts>();

  constructor(nodes: number, design: string) {
    this.#design = design;
    this.#nodes = nodes;
  }

  /** In the order of publishing. */
  get events(): readonly EventReceipts[] {
    return [...this.#events.values()];
  }

  /** Handles any event of a node. The first node that delivers an event is its publisher. */
  handleDelivery(node: number, event: NodeEvent, nowMs: number): void {
    const key = deliveredKey(event);
    if (key === undefined || this.#events.has(key)) return;
    this.#events.set(key, {
      publisher: node,
      publishedMs: nowMs,
      copies: new Uint32Array(this.#nodes),
      senders: new Uint32Array(this.#nodes),
      hops: new Uint32Array(this.#nodes),
      receivedMs: new Float64Array(this.#nodes),
    });
  }

  handleMessage(node: number, sender: number, message: unknown, nowMs: number): void {
    if (this.#events.size === 0) return;
    for (const key of carriedKeys(this.#design, message)) {
      const event = this.#events.get(key);
      if (event !== undefined) countCopy(event, node, sender, nowMs);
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
