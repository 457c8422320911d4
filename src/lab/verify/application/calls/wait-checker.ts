/** Looks at everything that is waiting, and reports what has no reason to. */
import type { WorldRun } from '../world-run.ts';
import { describe, MISSING_MS } from './call-checker.ts';
import type { History } from './history.ts';
import type { Instance } from './instance.ts';
import { RETRY_AFTER_MS, type Call, type Run } from './records.ts';
import { pauseAfter } from './turn-checker.ts';

export class WaitChecker {
  readonly #run: WorldRun;
  readonly #history: History;
  readonly #reported = new Set<string>();
  #now = 0;
  #calmMs = 0;

  constructor(run: WorldRun, history: History) {
    this.#run = run;
    this.#history = history;
  }

  /** Call several times a second. Returns true if a call or a handler is still in progress. */
  check(): boolean {
    const history = this.#history;
    this.#now = this.#run.now();
    this.#calmMs = history.calmSinceMs(this.#now);
    const busy = history.instances.filter((one) => !one.agent.isDown && one.running.size > 0);
    for (const instance of busy) for (const run of instance.running) this.#checkRun(run, instance);
    for (const call of history.open) {
      if (call.caller.isDown) history.open.delete(call);
      else this.#checkCall(call);
    }
    return busy.length + history.open.size > 0;
  }

  #checkRun(run: Run, instance: Instance): void {
    const { call, deadlineMs, hangs, startMs, yieldedMs } = run;
    if (this.#now > deadlineMs) instance.handleFailure(run, this.#now);
    if (hangs) return;
    const awakeMs = this.#history.awakeSinceMs(instance.agent, this.#now);
    if (this.#isLong(deadlineMs, awakeMs) || this.#isLong(call.endMs, startMs, this.#calmMs))
      this.#report('orphan', call, `is over, but still runs on ${instance.agent.name}`);
    const isRead = call.outcome === undefined && !call.caller.isDown;
    if (isRead && this.#isLong(yieldedMs, call.awaitedMs, this.#calmMs))
      this.#report('stalled-stream', call, 'stands still, although both of its ends are waiting');
  }

  #checkCall(call: Call): void {
    const { awaitedMs, caller, deadlineMs, run, startMs } = call;
    if (run === undefined && this.#isBehind(call)) call.behindMs = this.#now;
    if (this.#now < startMs + WAIT_MS_MAX) return;
    if (this.#isLong(deadlineMs, awaitedMs, this.#history.awakeSinceMs(caller, this.#now)))
      this.#report('no-hang', call, 'has outlasted its timeout');
    if (run === undefined && this.#isLong(this.#calmMs)) this.#checkWait(call);
    if (run?.outcome === 'returned' && this.#isLong(run.endMs, awaitedMs, this.#calmMs))
      this.#report('lost-result', call, 'has no result, although its handler has returned');
  }

  #checkWait(call: Call): void {
    const { declines, key, load, parent, skill, startMs, to } = call;
    const instances = this.#history.instances.filter((one) => one.skill === skill);
    const offered = instances.filter((one) => one.isOffered(this.#now));
    const idle = offered.filter((one) => {
      const declinedMs = declines.findLast(({ agent }) => agent === one.agent)?.atMs ?? -Infinity;
      return this.#isLong(one.idleSinceMs(call.caller), declinedMs + RETRY_AFTER_MS);
    });
    if (to !== undefined) {
      const receiver = instances.findLast(({ agent }) => agent.name === to)!.agent;
      // A leaving member may need the calls that it makes itself.
      if (receiver !== call.caller && this.#isLong(receiver.leaveMs))
        this.#report('not-refused', call, `still waits at ${to}, which is leaving`);
      return;
    }
    const changeMs = this.#history.lastChangeMs(this.#now);
    const missingMs = Math.max(startMs, changeMs, this.#calmMs) + MISSING_MS;
    if (parent && load.follows && instances.length === 0 && this.#isLong(missingMs))
      this.#report('no-hang', call, 'still waits for a skill that has no instance');
    const pausedMs = (declines.at(-1)?.atMs ?? -Infinity) + pauseAfter(declines.length);
    if (!this.#isLong(pausedMs, call.behindMs)) return;
    // Any instance may own the key, including one that has just gone.
    const isSettled = this.#isLong(changeMs);
    if (idle.length > 0 && (key === undefined || (isSettled && idle.length === offered.length)))
      this.#report('idle-slot', call, `waits beside a free slot on ${idle[0]!.agent.name}`);
  }

  #isBehind(call: Call): boolean {
    const instances = this.#history.instances.filter(({ onePerKey }) => onePerKey);
    if (call.key === undefined || instances.length === 0) return false;
    const runs = instances.flatMap(({ agent, running }) => (agent.isDown ? [] : [...running]));
    const isRunning = runs.some((run) => run.call.key === call.key);
    return isRunning || this.#history.earlierTurns(call).length > 0;
  }

  /** True if all of these times are long past. */
  #isLong(...times: number[]): boolean {
    return this.#now - Math.max(...times) > WAIT_MS_MAX;
  }

  #report(checker: string, call: Call, text: string): void {
    if (this.#reported.has(checker)) return;
    this.#reported.add(checker);
    this.#run.report(checker, call.caller, `${describe(call)} ${text}`);
  }
}

/** Longer than a health check's verdict, the spread of an offer, or an unused reservation. */
const WAIT_MS_MAX = 2500;
