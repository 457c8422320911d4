/** Runs the check of one instance at intervals, and decides when its health changes. */
import {
  badArgument,
  checkCount,
  checkFunction,
  checkTimeout,
  TIMEOUT_MS_MAX,
} from '../../../core/arguments.ts';
import {
  createAbortController,
  type NodeHandle,
  type Signal,
} from '../../../membership/api/node-handle.ts';
import { UNCHECKED } from '../instance.ts';
import { publicText } from '../public-text.ts';

/** Options for the health check of a service. */
export interface CheckOptions {
  /**
   * Health check. Return true if the instance is healthy; otherwise return false or throw. The
   * instance is listed after the first successful check. Default: always healthy.
   *
   * A check also fails if it times out, or returns `undefined`, null, 0, NaN, `''`, an error, a
   * function, a `node:http` request, or a response with status 300 or above. If it returns an
   * array, every item must pass, or be null, 0 or `''`.
   */
  readonly check?: ((context: { readonly signal: Signal }) => unknown) | undefined;
  /** Time from the start of one check to the next, in ms: at least 100. Default: 5,000. */
  readonly intervalMs?: number | undefined;
  /** How long a check may take before it fails and its signal is aborted, in ms. Default: 2,000. */
  readonly timeoutMs?: number | undefined;
  /** Consecutive failed checks needed to remove a healthy instance. Default: 1. */
  readonly failures?: number | undefined;
  /** Consecutive successful checks needed to become healthy, including at startup. Default: 1. */
  readonly successes?: number | undefined;
}

/** Calls `check` later, and then `end`. A scenario has its own, because it runs no promises. */
export type CheckRunner = (
  check: () => unknown,
  end: (failure: string | undefined) => void,
) => void;

export class HealthCheck {
  /** Why the instance is not healthy. */
  why: string | undefined;
  readonly #options: CheckOptions;
  readonly #platform: NodeHandle['platform'];
  readonly #onChange: () => void;
  readonly #run: CheckRunner;
  /** Results in a row that contradict the present health. */
  #contradictions = 0;
  #stop = (): void => {};

  constructor(
    options: CheckOptions,
    platform: NodeHandle['platform'],
    onChange: () => void,
    run: CheckRunner = runCheck,
  ) {
    this.#run = run;
    this.#options = options;
    this.#platform = platform;
    this.#onChange = onChange;
    this.reset();
  }

  start(): void {
    const { check, intervalMs = 5000, timeoutMs = CHECK_TIMEOUT_MS } = this.#options;
    if (check === undefined) return;
    const controller = createAbortController();
    let [isOver, isNextDue] = [false, false];
    const end = (failure: string | undefined): void => {
      if (isOver) return;
      isOver = true;
      cancelTimeout();
      controller.abort(undefined);
      if (isNextDue) this.start();
      this.#handleResult(failure);
    };
    const cancelTimeout = this.#platform.after(timeoutMs, () =>
      end(`no result within ${timeoutMs} ms`),
    );
    const cancelNext = this.#platform.after(intervalMs, () => {
      isNextDue = true;
      if (isOver) this.start();
    });
    this.#stop = () => {
      isOver = true;
      cancelTimeout();
      cancelNext();
      controller.abort(undefined);
    };
    this.#run(() => isOver || check({ signal: controller.signal }), end);
  }

  /** Ends the checks. The last result still holds. */
  stop(): void {
    this.#stop();
  }

  /** Forgets the results. */
  reset(): void {
    this.#contradictions = 0;
    this.why = this.#options.check && UNCHECKED;
  }

  #handleResult(failure: string | undefined): void {
    const { failures = 1, successes = 1 } = this.#options;
    const isHealthy = this.why === undefined;
    const contradicts = isHealthy !== (failure === undefined);
    if (contradicts && ++this.#contradictions < (isHealthy ? failures : successes)) return;
    this.#contradictions = 0;
    if (failure === this.why) return;
    this.why = failure;
    this.#onChange();
  }
}

/** @throws UsageError BAD_OPTION */
export function checkHealthOptions(what: string, options: CheckOptions): void {
  const {
    check,
    intervalMs = INTERVAL_MS_MIN,
    timeoutMs = 1,
    failures = 1,
    successes = 1,
  } = options;
  if (check !== undefined) checkFunction(`${what}: check`, check);
  checkCount(`${what}: intervalMs`, intervalMs, INTERVAL_MS_MIN);
  if (intervalMs > TIMEOUT_MS_MAX)
    throw badArgument(`${what}: intervalMs`, `expected at most ${TIMEOUT_MS_MAX}`);
  checkTimeout(what, timeoutMs);
  checkCount(`${what}: failures`, failures, 1);
  checkCount(`${what}: successes`, successes, 1);
}

function runCheck(check: () => unknown, end: (failure: string | undefined) => void): void {
  Promise.resolve()
    .then(check)
    .then(failureIn)
    .then(end, (error: unknown) => end(failureText(error)));
}

function failureIn(result: unknown): string | undefined {
  if (result === undefined) return 'the check returned undefined: return `true` if it is healthy';
  if (typeof result === 'function') return 'the check returned a function: call it';
  if (Number.isNaN(result)) return 'the check returned NaN';
  if (result === false || result === null || result === 0 || result === '')
    return `the check returned ${JSON.stringify(result)}`;
  if (result instanceof Error) return failureText(result);
  // From Promise.all or events.once. Inside the reply of a database, empty values are normal.
  if (Array.isArray(result))
    return result
      .filter((item) => item !== null && item !== 0 && item !== '')
      .map(failureIn)
      .find(Boolean);
  const fields = Object(result) as Record<string, unknown>;
  if ('flushHeaders' in fields)
    return 'the check returned an HTTP request: await its response instead';
  // The responses of fetch, node:http and axios, and the results of Promise.allSettled.
  const { ok, reason, value, statusCode, status = statusCode } = fields;
  if (status === 'rejected') return failureText(reason);
  if (status === 'fulfilled') return failureIn([value]);
  if (typeof status === 'number' && status >= 300) return `HTTP status ${status}`;
  return ok === false ? 'the check returned a result that is not `ok`' : undefined;
}

function failureText(error: unknown): string {
  return publicText(error) || 'the check threw';
}

/** Shorter than the default interval. */
export const CHECK_TIMEOUT_MS = 2000;
/** Bounds the writes of a check that flaps. */
const INTERVAL_MS_MIN = 100;
