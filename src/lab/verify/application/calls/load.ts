/** The argument of the command `load`, as in `perSecond=4 forMs=9000 steps=3 workMs=100`. */

export type Load = Readonly<typeof DEFAULTS>;

const DEFAULTS = {
  /** Calls arrive at random times for this long. With 0, they arrive once. */
  forMs: 0,
  perSecond: 1,
  /** Calls that arrive together. They have the same key, or go to the same member. */
  burst: 1,
  /** These two are the call's options. With 0, it has no such limit. */
  timeoutMs: 10_000,
  idleMs: 0,
  /** With 1, a signal like that of `AbortSignal.timeout` takes the place of `timeoutMs`. */
  bySignal: 0,
  /** With 1, a planner's calls have no limit of their own. */
  follows: 0,
  /** Average duration of a step, or of the gap between its items. */
  workMs: 0,
  /** Fraction by which that duration varies. */
  spread: 0,
  /** Steps that a planner makes in turn. With 0, the call goes straight to a worker. */
  steps: 0,
  /** Number of different keys. */
  keys: 0,
  /** The caller cancels after this time. */
  cancelMs: 0,
  /** With 1, the input makes the handler throw. A stream throws after its items. */
  poison: 0,
  /** Workers decline each call so often. With `poison`, a stream declines after its items. */
  declines: 0,
  /** With 1, it calls a listed worker with `cluster.send`, which asks for no turn. */
  direct: 0,
  /** Length of the stream. With 0, the result is plain. */
  items: 0,
  itemBytes: 0,
  /** The reader's time for each item, and its additional time for the first. */
  readMs: 0,
  stallMs: 0,
  /** The reader leaves its loop after this many items. */
  breakAt: 0,
};

export function formatLoad(load: Partial<Load>): string {
  const entries = Object.entries(load).filter(([key, one]) => one !== DEFAULTS[key as keyof Load]);
  return entries.map(([key, value]) => `${key}=${Number(value.toFixed(3))}`).join(' ');
}

export function parseLoad(argument: string): Load {
  const pairs = argument.split(' ').map((word) => word.split('=') as [string, string]);
  return { ...DEFAULTS, ...Object.fromEntries(pairs.map(([key, value]) => [key, Number(value)])) };
}

/** Average number of workers' slots that the load asks for. */
export function demandOf(load: Load): number {
  const { burst, cancelMs, perSecond, poison, steps, timeoutMs, workMs } = load;
  const heldMs = Math.min(Math.max(1, steps) * workMs, timeoutMs, cancelMs || Infinity);
  return poison ? 0 : (burst * perSecond * heldMs) / 1000;
}
