import { ReportLimit } from '../../core/index.ts';
import { describeError } from '../../core/logger.ts';

export type OnListenerError = (type: string, error: unknown) => void;

type LogError = (text: string, count: number, isFirst: boolean) => void;

/** A listener can throw for each of 100,000 events in a second. */
const REPORT_INTERVAL_MS = 10_000;

/** Counts the errors of listeners, and logs those of each one at a limited rate. */
export class ListenerErrors {
  count = 0;
  readonly #limits = new WeakMap<object, ReportLimit>();
  readonly #now: () => number;
  readonly #log: LogError;
  readonly #onError: OnListenerError | undefined;

  /**
   * @param log gets the latest error of a listener, and the number since its last report
   * @param onError called for each error
   */
  constructor(now: () => number, log: LogError, onError?: OnListenerError) {
    this.#now = now;
    this.#log = log;
    this.#onError = onError;
  }

  /** @param type of the event, or another function of the program, such as `the singleton "x"` */
  add(type: string, listener: unknown, error: unknown): void {
    this.count++;
    // A program in JavaScript can give anything as a listener.
    const key = typeof listener === 'function' ? listener : this;
    const isFirst = !this.#limits.has(key);
    const limit = this.#limits.get(key) ?? new ReportLimit(REPORT_INTERVAL_MS);
    this.#limits.set(key, limit);
    const count = limit.add(this.#now());
    const thrower = type.startsWith('the ') ? type : `a listener for ${type}`;
    if (count > 0) this.#log(`${thrower} threw: ${describeError(error)}`, count, isFirst);
    this.#onError?.(type, error);
  }
}
