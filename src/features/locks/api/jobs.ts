/** Lets the leader of the locks choose the call that runs a job. */
import { badArgument } from '../../../core/arguments.ts';
import { stoppedError } from '../../../core/index.ts';
import type { JobDecider, JobDecision, JobRun } from '../../kit/job-decision.ts';
import type { Hold } from '../../kit/lock-cover.ts';
import type { JobResult } from '../contract/messages.ts';
import type { LockNode } from './lock-node.ts';
import { DECISION_MS } from './locks.ts';

interface Decision {
  /** `abandoned`: this node applied for the job, and left before a leader answered. */
  readonly result: JobResult | 'timeout' | 'abandoned';
  readonly dueMs?: number | undefined;
}

export class LeaderJobs implements JobDecider {
  readonly #node: LockNode;
  readonly #undecided = new Map<number, (decision: Decision | Error) => void>();

  constructor(node: LockNode) {
    this.#node = node;
    const { events } = node.handle;
    events.on('lock-job-decided', (event) => this.#undecided.get(event.id)?.(event));
    events.on('instance-ended', () => {
      for (const end of this.#undecided.values())
        end(node.isLeaving ? LEFT : stoppedError('runOnce'));
    });
  }

  async decide(job: JobRun): Promise<JobDecision> {
    const { result, dueMs } = await this.#apply(job);
    if (result === 'ran' || result === 'elsewhere') return { result, dueMs };
    if (result === 'abandoned') return { result: 'no-majority', why: ABANDONED, isAbandoned: true };
    const why = result === 'unknown' ? this.#mayHaveRun(job, dueMs) : this.#undecidedText();
    return { result: 'no-majority', why: result === 'left' ? undefined : why };
  }

  run(key: string, run: () => Promise<void>): Promise<void> {
    return this.#node.track(this.#runCovered(key, run));
  }

  async #runCovered(key: string, run: () => Promise<void>): Promise<void> {
    const { cover } = this.#node;
    const label = JSON.stringify(key);
    const hold: Hold = {
      names: [],
      id: undefined,
      label,
      kind: 'job',
      limits: '',
      isRunning: false,
      catchUpId: undefined,
    };
    try {
      await new Promise<void>((start) => cover.catchUp(hold, undefined, start));
      await cover.run(hold, run);
    } finally {
      cover.cancel(hold);
    }
  }

  #undecidedText(): string {
    const { isRefereed, state } = this.#node.handle.feature ?? {};
    // With a referee, a wrong clock has a warning of its own.
    const why = state === 'ready' ? (isRefereed ? TOO_LATE : NOT_DUE) : this.#node.why();
    return `${why}; with a longer \`timeoutMs\`, the job would run late instead`;
  }

  /** @param untilMs jobs that are due up to this time may have run */
  #mayHaveRun({ dueMs }: JobRun, untilMs = 0): string {
    if (dueMs < untilMs / 100) return IN_SECONDS;
    const { handle } = this.#node;
    const aheadMs = handle.isRunning
      ? handle.command('runOnce', (_, env) => untilMs - env.wallMs)
      : 0;
    if (aheadMs < AHEAD_MS_MIN) return MAY_HAVE_RUN;
    return (
      `a clock was ahead, so jobs due in the next ${Math.ceil(aheadMs / 1000)} s may already ` +
      "have run: wait, or fix all clocks, stop all processes and delete the referee's record, " +
      'if there is one'
    );
  }

  #apply({ key, dueMs, timeoutMs }: JobRun): Promise<Decision> {
    const node = this.#node;
    const { handle } = node;
    const { platform } = handle.node;
    if (node.isLeaving && handle.isRunning) return this.#decline(dueMs);
    const settleMs = node.check('runOnce');
    const id = node.nextId();
    const waitMs = handle.command('runOnce', (locks, env) => locks.prepareJob(env, key, dueMs));
    if (waitMs > EARLY_MS_MAX)
      throw badArgument('runOnce: due', 'call it at most 24 hours in advance');
    return new Promise((resolve, reject) => {
      let hasApplied = false;
      const end = (decision: Decision | Error): void => {
        for (const cancel of timers) cancel();
        this.#undecided.delete(id);
        if (decision instanceof Error) return reject(decision);
        // A leader's `left` has a due time, and confirms that the job is free for other processes.
        const isUnanswered = decision.result === 'left' && decision.dueMs === undefined;
        resolve(hasApplied && isUnanswered ? { result: 'abandoned' } : decision);
      };
      const apply = (): void => {
        if (node.isLeaving) return end(LEFT);
        hasApplied = true;
        try {
          handle.command('runOnce', (locks, env) => locks.applyForJob(env, { id, key, dueMs }));
        } catch (error) {
          end(error as Error);
        }
      };
      const giveUp = (): void => {
        end({ result: 'timeout' });
        handle.later()((locks, env) => locks.release(env, id));
      };
      const timers = [platform.after(waitMs + (timeoutMs ?? settleMs + DECISION_MS), giveUp)];
      this.#undecided.set(id, end);
      if (waitMs > 0) timers.push(platform.after(waitMs, apply));
      else apply();
    });
  }

  /** Takes some time, because a loop that calls `runOnce` while `phase` is `running` would spin. */
  #decline(dueMs: number): Promise<Decision> {
    const { handle } = this.#node;
    const id = this.#node.nextId();
    const waitMs = handle.command('runOnce', (_, env) => dueMs - env.wallMs);
    return new Promise((resolve) => {
      const end = (): void => {
        cancel();
        this.#undecided.delete(id);
        resolve(LEFT);
      };
      const delayMs = Math.min(Math.max(DECLINE_MS_MIN, waitMs), DECLINE_MS_MAX);
      const cancel = handle.node.platform.after(delayMs, end);
      this.#undecided.set(id, end);
    });
  }
}

const MAY_HAVE_RUN =
  'it was due before this leader took over, so it may already have run: use `lock` ' +
  'for startup tasks';
const ABANDONED =
  'this process left before the lock leader answered, and if it was chosen, no other process ' +
  'will run the job: check whether it ran';
const IN_SECONDS = 'its due time is in 1970: pass `due` as a Date or in milliseconds, not seconds';
const NOT_DUE = "it is not due yet by the leader's clock: check the machines for clock skew";
const TOO_LATE = 'the lock leader or the referee did not answer in time';
const LEFT: Decision = { result: 'left' };
/** More than a first leader allows for clocks that differ. */
const AHEAD_MS_MIN = 5000;
const DECLINE_MS_MIN = 100;
/** The caller may be a function that the leave is waiting for. */
const DECLINE_MS_MAX = 1000;
const EARLY_MS_MAX = 86_400_000;
