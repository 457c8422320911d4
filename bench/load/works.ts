/** What the processes of a load test do. */

export interface Work {
  readonly title: string;
  readonly kind: 'events' | 'topics' | 'calls' | 'writes' | 'emits';
  /** Size of a message as JSON. */
  readonly bytes: number;
  /** Default: only the first process sends. */
  readonly doAllSend?: boolean;
  /** Calls that are open at once. Default: 1. */
  readonly parallel?: number;
  /** Pause after each message. A work with a pause measures delay, the others measure a rate. */
  readonly pauseMs?: number;
  /** Messages in a round of young processes. Without it, warm processes send for a time. */
  readonly burst?: number;
  /** What the sender of a write awaits. Default: every 256th confirmation. */
  readonly awaits?: 'each' | 'none';
  /** True if the figure is the CPU time for a message. */
  readonly isCpu?: boolean;
  /** Goal for the figure of hearsay, divided by that of Redis. */
  readonly goal: number;
}

export const WORKS = {
  'one-publisher': { title: '200 B events, one publisher', kind: 'events', bytes: 200, goal: 2 },
  'all-publish': {
    title: '200 B events, all publish',
    kind: 'events',
    bytes: 200,
    doAllSend: true,
    goal: 2,
  },
  'many-topics': { title: 'events on 1,000 topics', kind: 'topics', bytes: 200, goal: 1 },
  'large-events': { title: '16 kB events', kind: 'events', bytes: 16_000, goal: 0.9 },
  'calls-in-turn': { title: 'calls, sequential', kind: 'calls', bytes: 200, goal: 2 },
  'calls-at-once': {
    title: 'calls, 64 concurrent',
    kind: 'calls',
    bytes: 200,
    parallel: 64,
    goal: 2,
  },
  writes: { title: 'replicated writes', kind: 'writes', bytes: 200, goal: 1 },
  'writes-in-turn': {
    title: 'writes, sequential',
    kind: 'writes',
    bytes: 200,
    awaits: 'each',
    goal: 0.5,
  },
  'unconfirmed-writes': {
    title: 'writes, unconfirmed',
    kind: 'writes',
    bytes: 200,
    awaits: 'none',
    goal: 1,
  },
  emits: { title: 'socket.io emits', kind: 'emits', bytes: 200, goal: 1.2 },
  'event-delay': { title: 'event latency', kind: 'events', bytes: 200, pauseMs: 2, goal: 1.1 },
  'write-delay': { title: 'write latency', kind: 'writes', bytes: 200, pauseMs: 10, goal: 1.5 },
  'young-writes': {
    title: '200 B writes, cold',
    kind: 'writes',
    bytes: 200,
    burst: 4000,
    goal: 0.9,
  },
  'young-writes-2k': {
    title: '2 kB writes, cold',
    kind: 'writes',
    bytes: 2000,
    burst: 3000,
    goal: 0.8,
  },
  'young-events-2k': {
    title: '2 kB events, cold',
    kind: 'events',
    bytes: 2000,
    burst: 10_000,
    goal: 0.85,
  },
  'write-delay-2k': {
    title: '2 kB write latency, cold',
    kind: 'writes',
    bytes: 2000,
    burst: 100,
    pauseMs: 10,
    goal: 1.5,
  },
  'event-cpu': {
    title: 'CPU at 400 events/s, cold',
    kind: 'events',
    bytes: 200,
    burst: 500,
    pauseMs: 2,
    isCpu: true,
    goal: 1.2,
  },
} as const satisfies Record<string, Work>;

/** Pause after each message: none at 0, and one turn of the event loop with `turn`. */
export type Pause = number | 'turn';

/** A publisher of `topics` uses them in turn. */
export const TOPICS = Array.from({ length: 1000 }, (_, i) => `room-${i}`);

/** A process hears every second topic, so each topic has two listeners among four processes. */
export function heardBy<Topic>(index: number, topics: readonly Topic[]): Topic[] {
  return topics.filter((_, i) => i % 2 === index % 2);
}

/** Index of the process that replies to calls. */
export const CALLED = 1;

/** A message of `emits` is one emit to the room of each user. Each server has one user online. */
export const USERS = 100;

/** Writes use this many keys in turn: a quarter of the keys that a map can have. */
export const KEYS = 16_384;

/**
 * Messages by which a sender may be ahead of the slowest receiver, in works without backpressure.
 * Writes stay below `KEYS`, so all have seen a write before the next one replaces it.
 */
export const WINDOWS: Partial<Record<Work['kind'], number>> = { writes: KEYS / 2, emits: 64 };
