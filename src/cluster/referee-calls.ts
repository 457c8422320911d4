/** Calls the referee for the locks, and makes a join wait for its first answer. */
import { isObject } from '../core/arguments.ts';
import { HearsayError, ReportLimit, UsageError } from '../core/index.ts';
import type { FeatureHandle } from '../features/kit/feature-handle.ts';
import type { LockFeature } from '../features/locks/protocol.ts';
import { createAbortController, type AbortSignalLike } from '../membership/api/node-handle.ts';
import { causeText } from './discovery/returned-seeds.ts';
import type { OwnAnswer, Referee, RefereeAnswer, RefereeChange } from './options/referee.ts';

export interface FirstAnswerOptions {
  /** Infinity to keep trying. */
  readonly timeoutMs: number;
  readonly signal: AbortSignalLike | undefined;
}

export class RefereeCalls {
  readonly #handle: FeatureHandle<LockFeature>;
  readonly #referee: Referee;
  readonly #cluster: string;
  readonly #warnings = new ReportLimit(WARNING_INTERVAL_MS);
  #hasWarned = false;
  #loggedDoubt: string | undefined;
  /** Gets each outcome while a join waits. */
  #onOutcome: ((error?: HearsayError) => void) | undefined;
  #giveUp = (): void => {};

  constructor(handle: FeatureHandle<LockFeature>, referee: Referee, cluster: string) {
    this.#handle = handle;
    this.#referee = referee;
    this.#cluster = cluster;
    handle.events.on('lock-referee-asked', ({ text, version }) => {
      void this.#call(text === undefined ? undefined : { text, version });
    });
    const bypasses = new ReportLimit(WARNING_INTERVAL_MS);
    handle.events.on('lock-referee-bypassed', () => {
      if (bypasses.add(handle.feature!.nowMs) > 0) handle.node.warn(BYPASSED);
    });
    handle.events.on('instance-ended', () => {
      this.#onOutcome?.();
      this.#giveUp();
    });
  }

  /** Rejects with REFEREE_FAILED: at once if waiting cannot help, or else after the timeout. */
  async firstAnswer({ timeoutMs, signal }: FirstAnswerOptions): Promise<void> {
    const { feature, isRunning, node } = this.#handle;
    if (!isRunning || feature?.keeper?.reading !== undefined) return;
    let cancel = (): void => {};
    let abort = (): void => {};
    try {
      await new Promise<void>((resolve, reject) => {
        let last = slowRefereeError(timeoutMs);
        abort = () => reject(new HearsayError('ABORTED', 'the join was cancelled by its signal'));
        if (signal?.aborted === true) abort();
        signal?.addEventListener('abort', abort);
        if (timeoutMs < Infinity) cancel = node.platform.after(timeoutMs, () => reject(last));
        this.#onOutcome = (error) => {
          if (error === undefined) resolve();
          else if (error instanceof UsageError) reject(error);
          else if (timeoutMs === Infinity) this.#warn(error);
          else last = error;
        };
      });
    } finally {
      this.#onOutcome = undefined;
      signal?.removeEventListener('abort', abort);
      cancel();
    }
  }

  async #call(change: RefereeChange | undefined): Promise<void> {
    const { node } = this.#handle;
    const instance = node.last;
    const later = this.#handle.later({ whileLeaving: true });
    const outcome = await this.#ask(change).catch(toRefereeError);
    if (instance?.phase === 'stopped') return;
    const error = outcome instanceof HearsayError ? outcome : undefined;
    const { warning = this.#loggedDoubt } = outcome as OwnAnswer;
    if (warning !== this.#loggedDoubt) node.warn((this.#loggedDoubt = warning!));
    later((locks, env) => {
      locks.handleReferee(
        env,
        outcome instanceof HearsayError ? { failure: outcome.message } : outcome,
      );
    });
    if (this.#onOutcome !== undefined) return this.#onOutcome(error);
    if (error !== undefined) return this.#warn(error);
    if (this.#hasWarned) node.logger.info('the referee is responding again');
    this.#hasWarned = false;
  }

  /** Rejects in time, whether or not the referee heeds the signal. */
  async #ask(change: RefereeChange | undefined): Promise<RefereeAnswer> {
    const controller = createAbortController();
    const request = { cluster: this.#cluster, signal: controller.signal };
    const referee = this.#referee;
    let cancel = (): void => {};
    try {
      const answer = await new Promise<RefereeAnswer>((resolve, reject) => {
        this.#giveUp = () => {
          reject(slowRefereeError(ANSWER_MS_MAX));
          controller.abort(slowRefereeError(ANSWER_MS_MAX));
        };
        cancel = this.#handle.node.platform.after(ANSWER_MS_MAX, this.#giveUp);
        const asked = change ? referee.replace({ ...request, ...change }) : referee.read(request);
        Promise.resolve(asked).then(resolve, reject);
      });
      return checked(answer, change);
    } finally {
      this.#giveUp = () => {};
      cancel();
    }
  }

  #warn(error: HearsayError): void {
    const { feature, node } = this.#handle;
    if (this.#warnings.add(feature!.nowMs) === 0) return;
    this.#hasWarned = true;
    const text = `${error.message} (${error.code})`;
    if (error instanceof SlowRefereeError) node.warnOfTimeout(text);
    else node.warn(text);
  }
}

/** @throws UsageError REFEREE_FAILED */
function checked(answer: RefereeAnswer, change: RefereeChange | undefined): RefereeAnswer {
  if (isObject(answer) && 'record' in answer) {
    const { record } = answer;
    if (record === undefined) return answer;
    const isRecord = typeof record?.text === 'string' && typeof record.version === 'string';
    if (isRecord && (change === undefined || record.text === change.text)) return answer;
  }
  const advice = 'return { record: { text, version } }, or { record: undefined }';
  const method = change === undefined ? 'read' : 'replace';
  throw new UsageError(
    'REFEREE_FAILED',
    `referee: \`${method}\` returned an invalid result: ${advice}`,
  );
}

/** Keeps an error that has a code already, so that a referee can give its own advice. */
function toRefereeError(cause: unknown): HearsayError {
  if (cause instanceof HearsayError) return cause;
  const text = `referee: request failed (${causeText(cause)}): ${CHECK_REFEREE}`;
  return new HearsayError('REFEREE_FAILED', text, { cause });
}

class SlowRefereeError extends HearsayError {}

export function slowRefereeError(ms: number): HearsayError {
  return new SlowRefereeError(
    'REFEREE_FAILED',
    `referee: no answer within ${ms / 1000} s: ${CHECK_REFEREE}`,
  );
}

const BYPASSED =
  'referee: a process has started without it, so a network partition could give a lock two ' +
  'holders: run this release with the referee on all processes; to roll back, first release ' +
  'locks with a long `leaseMs`, and delete the record before using the referee again';
/** A leader can try again before its leases end. */
const ANSWER_MS_MAX = 5000;
const WARNING_INTERVAL_MS = 60_000;
const CHECK_REFEREE = 'check that it is running and reachable';
