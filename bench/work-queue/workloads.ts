/** The workloads of `work-queue.ts`, and the interface that both systems implement. */

export interface Workload {
  /** Name of its service or queue. */
  readonly name: string;
  readonly title: string;
  /** Time that the handler sleeps. With 0, it returns without a timer. */
  readonly handlerMs: number;
  /** Calls that one worker runs at the same time. */
  readonly concurrency: number;
  /** Mean rate of the open loop. */
  readonly perSecond: number;
  readonly openSeconds: number;
  readonly saturatedSeconds: number;
}

export interface Payload {
  readonly number: number;
  readonly text: string;
}

export interface Result {
  readonly number: number;
  /** Time at which the handler started, by the clock that all processes share. */
  readonly startMs: number;
}

export type Handler = (payload: Payload) => Promise<Result>;
export type Call = (payload: Payload) => Promise<Result>;

export interface ClientOptions {
  /** Redis's URL, or the address of a seed. The first member has none. */
  readonly address: string | undefined;
  readonly secret: string;
}

export interface Client {
  /** Address for the next process. */
  readonly address: string;
  serve(workload: Workload, handler: Handler): Promise<void>;
  /** Resolves when calls can reach all workers. */
  open(workload: Workload): Promise<Call>;
}

export const WORKERS = 8;

/** Sleeping handlers get 70 % of their capacity, which is WORKERS × concurrency ÷ handlerMs. */
export const WORKLOADS: readonly Workload[] = [
  // A high concurrency hides BullMQ's round trips to Redis. Both sustain this rate on two cores.
  {
    name: 'instant',
    title: '0 ms',
    handlerMs: 0,
    concurrency: 16,
    perSecond: 500,
    openSeconds: 2,
    saturatedSeconds: 2,
  },
  // With more slots, two cores would limit the rate before the workers do.
  {
    name: 'short',
    title: '10 ms',
    handlerMs: 10,
    concurrency: 1,
    perSecond: 560,
    openSeconds: 2,
    saturatedSeconds: 1.5,
  },
  // Four slots each yield enough calls for a p99. Saturated calls end in waves, a second apart, so
  // the last call is sent between two waves.
  {
    name: 'long',
    title: '1 s',
    handlerMs: 1000,
    concurrency: 4,
    perSecond: 22.4,
    openSeconds: 12,
    saturatedSeconds: 2.5,
  },
];

/** A call that takes longer counts as lost, and fails the benchmark. */
export const CALL_MS_MAX = 60_000;
