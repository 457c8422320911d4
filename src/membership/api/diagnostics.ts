/** What the calls of a program report to its platform, for traces and metrics. */
import { newDurationCounts, type DurationCounts } from '../../core/index.ts';
import { ADAPTER_PREFIX, OWN_PREFIX } from '../trust/rights.ts';

/**
 * What subscribers receive on each `node:diagnostics_channel` tracing channel. `node` is the local
 * member's name.
 */
export interface TracingContexts {
  /** A call to `topic.publish`. */
  publish: { readonly node: string; readonly topic: string; readonly value: unknown };
  /**
   * A call to `cluster.send`, `ring.send` or `services.send`. A `start` subscriber may replace
   * `payload`. `to` is empty until a receiver is chosen, and names the last one at the end.
   */
  send: { readonly node: string; readonly name: string; readonly to: string; payload: unknown };
  /** A call to a message handler. A `start` subscriber may replace `payload`. */
  receive: {
    readonly node: string;
    readonly name: string;
    readonly from: string;
    payload: unknown;
  };
  /** A call to `cluster.lock`. */
  lock: { readonly node: string; readonly names: readonly string[] };
  /** A call to `cluster.runOnce`. */
  runOnce: { readonly node: string; readonly key: string };
  /** A call to a cache's loader. */
  load: { readonly node: string; readonly cache: string; readonly key: string };
}

export type Tracing = { readonly [K in keyof TracingContexts]: Tracer<TracingContexts[K]> };

export interface Tracer<C> {
  /** Callers make a context only if this is true. */
  readonly hasSubscribers: boolean;
  /** Calls `run` at once, and reports its start and its result. */
  trace<R>(context: C, run: (context: C) => R | PromiseLike<R>): Promise<R>;
}

/** False for messages and topics of the library, whose payloads no subscriber may change. */
export function isTraced(name: unknown): boolean {
  return (
    typeof name === 'string' && !name.startsWith(ADAPTER_PREFIX) && !name.startsWith(OWN_PREFIX)
  );
}

/** Counts without names, because those of locks and jobs often contain an id or a time. */
export class CallCounts {
  readonly locks = { granted: 0, busy: 0, timeout: 0 };
  readonly lockWaits: DurationCounts = newDurationCounts();
  readonly leases = { lost: 0, overrun: 0, overdue: 0 };
  readonly singletons = { running: 0, failed: 0 };
  readonly jobs = { ran: 0, failed: 0, elsewhere: 0, skipped: 0 };
  runningJobs = 0;
  /** The names that this node serves. */
  served: ReadonlyMap<string, { readonly running: number; readonly queued: number }> = new Map();
  /** The queues of `services.send`. One service can have several. */
  serviceQueues: ReadonlyMap<string, { readonly service: string; readonly waiting: number }> =
    new Map();
  readonly serviceWaits: DurationCounts = newDurationCounts();
  /** Time of the last event, message or write to the map that waits for no confirmation. */
  lastWriteMs = -Infinity;
  /** Writes and events that are waiting for their confirmation. */
  openWrites = 0;
}
