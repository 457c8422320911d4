/** One call to a service. It waits for a turn, and again if it's then refused. */
import { HearsayError } from '../../../core/index.ts';
import { GRACE_MS, type Job, type TurnContext } from '../../kit/job.ts';
import type { CallQueue, TurnEnd } from './call-queue.ts';
import type { Dispatcher, SentCall, Target } from './dispatcher.ts';
import type { Candidate } from './instance-order.ts';
import type { OpenRow } from './report.ts';
import { LONG_SHARE, type WaitingCall } from './waiting-calls.ts';

export interface CallPlan extends Target {
  readonly retries: number;
  /** Set if a handler makes the call with its signal. */
  readonly parent: Job | undefined;
}

/** Gets the outcome of one wait. */
export interface Waiter {
  /** The member is '' after a cancel. */
  resolve(member: string): void;
  reject(error: HearsayError): void;
}

export class ServiceCall implements WaitingCall, SentCall {
  rank = 0;
  serial = 0;
  index = 0;
  readonly job: Job;
  readonly startMs: number;
  readonly deadlineMs: number;
  readonly timeoutMs: number;
  /** `deadlineMs`, plus the grace of a nested call. */
  readonly #endMs: number;
  readonly #bytes: number;
  readonly #dispatcher: Dispatcher;
  readonly #plan: CallPlan;
  #queue!: CallQueue;
  #retries: number;
  #turn: Candidate | undefined;
  #turnMs = 0;
  #waiter: Waiter | undefined;
  #cancelTimeout: (() => void) | undefined;
  /** Set once the handler may have run. No later error may claim that it didn't. */
  #doubt: HearsayError | undefined;
  #withoutHandler: Set<string> | undefined;

  /** @throws HearsayError QUEUE_FULL */
  constructor(dispatcher: Dispatcher, plan: CallPlan, deadlineMs: number, bytes: number) {
    if (!dispatcher.hasRoom(bytes)) {
      const text = 'too many calls are waiting on this node: wait for some to finish';
      throw new HearsayError('QUEUE_FULL', `service "${plan.service}": ${text}`);
    }
    const startMs = (this.startMs = dispatcher.host.now());
    this.job = plan.parent ?? { startMs, deadlineMs, progressMs: startMs, waiting: 0 };
    this.#endMs = deadlineMs;
    const limit = deadlineMs < this.job.deadlineMs ? { startMs, deadlineMs } : this.job;
    this.deadlineMs = limit.deadlineMs;
    this.timeoutMs = limit.deadlineMs - limit.startMs;
    this.#bytes = bytes;
    this.#dispatcher = dispatcher;
    this.#plan = plan;
    this.#retries = plan.retries;
  }

  get context(): TurnContext {
    const { key, parent } = this.#plan;
    return {
      hasTurn: true,
      hasKey: key !== undefined,
      ageMs: parent ? Math.floor(parent.progressMs - parent.startMs) : 0,
    };
  }

  toRow(now: number): OpenRow {
    const waitedMs = Math.round(this.#turnMs - this.startMs);
    return [
      this.#plan.service,
      'sent',
      waitedMs,
      this.#turn!.member,
      Math.round(now - this.#turnMs),
    ];
  }

  wait(waiter: Waiter): void {
    const { host } = this.#dispatcher;
    this.#waiter = waiter;
    this.#cancelTimeout = host.after(Math.max(0, this.#endMs - host.now()), () =>
      this.fail(this.#queue.timeoutError(this.#endMs - this.startMs)),
    );
    this.#dispatcher.countWait(1, this.#bytes);
    this.job.waiting++;
    this.job.service = this.#plan.service;
    this.#queue = this.#dispatcher.queueOf(this.#plan);
    this.#queue.add(this);
  }

  followKey(): void {
    const queue = this.#dispatcher.queueOf(this.#plan);
    if (queue === this.#queue) return;
    this.#queue.remove(this);
    (this.#queue = queue).add(this);
  }

  start(candidate: Candidate): void {
    this.#turn = candidate;
    this.#dispatcher.sent.add(this);
    this.job.progressMs = this.#turnMs = this.#dispatcher.host.now();
    this.#endWait().resolve(candidate.member);
  }

  fail(error: HearsayError): void {
    this.#giveUp(LONG_SHARE).reject(error.code === 'NOT_RUNNING' ? error : (this.#doubt ?? error));
  }

  /** Ends the wait. @param isTimeout true if the signal was the caller's way to set a timeout */
  cancel(isTimeout = false): void {
    this.#giveUp(isTimeout ? LONG_SHARE : CANCEL_SHARE).resolve('');
  }

  handleResult(): void {
    this.#endTurn('result');
  }

  /**
   * Returns true if the call should wait for another turn. It may throw a better error.
   *
   * @param wasSent false if the error is local, so that the handler can't have run
   */
  handleError(error: HearsayError, wasSent: boolean): boolean {
    const member = this.#turn?.member;
    if (member === undefined) return false;
    const isLost = error.code === 'MEMBER_UNREACHABLE';
    const isRefused = REFUSALS.includes(error.code) || (isLost && !wasSent);
    const other = error.code === 'HANDLER_FAILED' ? 'throw' : 'loss';
    this.#endTurn(isRefused || isLost ? 'refusal' : other);
    if (error.code === 'SEND_TIMEOUT' || error.code === 'ABORTED')
      this.#queue.handleLoss(this, this.#turnMs);
    if (error.code === 'SEND_TIMEOUT' && this.#endMs > this.deadlineMs)
      throw new HearsayError(error.code, `service "${this.#plan.service}": ${JOB_TIMEOUT}`);
    if (error.code === 'NO_HANDLER' && this.#lacksHandlerEverywhere(member))
      throw this.#doubt ?? error;
    if (isRefused) return true;
    if (!isLost || this.#retries-- === 0) return false;
    this.#doubt = error;
    return true;
  }

  #lacksHandlerEverywhere(member: string): boolean {
    const { supply } = this.#queue;
    const count =
      this.#plan.key === undefined ? new Set(supply.usable().map((each) => each.member)).size : 1;
    return (this.#withoutHandler ??= new Set()).add(member).size >= count && supply.lists(member);
  }

  /** @param share of its timeout, after which the wait counts as lost */
  #giveUp(share: number): Waiter {
    const now = this.#dispatcher.host.now();
    this.#queue.handleLoss(this, now);
    if (now - this.startMs > share * this.timeoutMs) this.#queue.supply.lostWaits.add(now);
    return this.#endWait();
  }

  #endWait(): Waiter {
    this.#cancelTimeout!();
    this.#dispatcher.countWait(-1, this.#bytes);
    this.job.waiting--;
    this.#queue.remove(this);
    return this.#waiter!;
  }

  #endTurn(end: TurnEnd): void {
    this.job.progressMs = this.#dispatcher.host.now();
    this.#queue.handleEnd(this.#turn!, end);
    this.#turn = undefined;
    this.#dispatcher.sent.delete(this);
  }
}

/** A nested call ends with its job. */
export function timeoutWithin(job: Job | undefined, timeoutMs: number, now: number): number {
  if (job === undefined) return timeoutMs;
  return Math.min(timeoutMs, Math.max(0, Math.ceil(job.deadlineMs - now)) + GRACE_MS);
}

/** An earlier cancel is more likely a Stop button than a sign of trouble. */
const CANCEL_SHARE = 0.5;
const JOB_TIMEOUT =
  'no reply by the deadline of the handler whose `signal` this call got; it may have run';
/** Errors that say that the handler didn't run, and that another instance may take the call. */
const REFUSALS = ['MEMBER_LEAVING', 'NO_SUCH_MEMBER', 'NO_HANDLER', 'QUEUE_FULL'];
