/** Checks each start of a handler, each item and each end of a call, as it happens. */
import type { WorldRun } from '../world-run.ts';
import type { History } from './history.ts';
import type { Instance } from './instance.ts';
import { BAD_INPUT, type Agent, type Call, type Run } from './records.ts';

export class CallChecker {
  readonly #run: WorldRun;
  readonly #history: History;
  /** `key a b` if a call with that key has run on `a`, although its caller also listed `b`. */
  readonly #preferences = new Set<string>();

  constructor(run: WorldRun, history: History) {
    this.#run = run;
    this.#history = history;
  }

  checkStart({ agent, call, deadlineMs }: Run, { running, slots }: Instance): void {
    if (running.size >= slots)
      this.#report('slots', call, `starts on ${agent.name}, whose ${slots} slots are taken`);
    if (call.run !== undefined) this.#report('at-most-once', call, `runs again on ${agent.name}`);
    if (NOT_RUN.has(call.outcome!))
      this.#report('false-error', call, `runs after it has failed with ${call.outcome}`);
    // A renewal may add up to a second.
    const slackMs = LATE_MS + (call.load.idleMs > 0 ? 1000 : 0);
    if (deadlineMs > call.deadlineMs + slackMs && this.#isCalmSince(call.startMs))
      this.#report('deadline', call, `gets ${Math.round(deadlineMs - call.deadlineMs)} ms extra`);
    if (call.key !== undefined && call.outcome === undefined && call.declines.length === 0)
      this.#checkKey(call, agent.name);
  }

  checkResult(call: Call, result: unknown): void {
    if (result !== call.id) this.#report('false-result', call, `returns ${String(result)}`);
  }

  checkError(call: Call, error: unknown): void {
    const { data, message, status } = Object((error as Error).cause) as Record<string, unknown>;
    if (!String(message).endsWith(BAD_INPUT.message)) return;
    if (status !== BAD_INPUT.status || data !== BAD_INPUT.data)
      this.#report('lost-details', call, "fails without its error's status or data");
  }

  /** Call when a handler ends whose signal has aborted. */
  checkAbort({ agent, call, endMs }: Run): void {
    const { caller, deadlineMs, outcome, signal, startMs } = call;
    const hasCause = outcome !== undefined || signal?.aborted || endMs >= deadlineMs - LATE_MS;
    if (hasCause || call.hasLapsed) return;
    if (endMs < Math.min(agent.leaveMs, caller.leaveMs) && this.#isCalmSince(startMs))
      this.#report('needless-abort', call, `is aborted on ${agent.name} before its deadline`);
  }

  checkItem(call: Call, item: string): void {
    if (item !== `${call.read}`.padEnd(call.load.itemBytes))
      this.#report('stream-order', call, `yields ${item.trim()} as item ${call.read}`);
  }

  checkReadAhead({ call, made }: Run): void {
    const ahead = made - call.read;
    // One item may cross the limit, and one may be on its way to the reader's loop.
    if (ahead - 2 > Math.min(AHEAD_MAX, AHEAD_BYTES_MAX / call.load.itemBytes))
      this.#report('read-ahead', call, `is ${ahead} items ahead of its reader`);
  }

  checkEnd(call: Call, isAborted: boolean): void {
    const { load, outcome, read, run } = call;
    this.#run.mark(`${load.items > 0 ? 'stream' : 'call'} ended: ${outcome}`);
    if (outcome === 'ok') {
      if (read < load.items || (load.items > 0 && load.poison && !isAborted))
        this.#report('stream-end', call, `ends without an error after ${read} items`);
    } else if (NOT_RUN.has(outcome!) && run !== undefined)
      this.#report('false-error', call, `has run, but fails with ${outcome}`);
    else if (outcome !== 'break' && !this.#hasCause(call, isAborted))
      this.#report('needless-error', call, `fails with ${outcome}`);
  }

  /** Call when `leave()` has resolved. */
  checkDrain(agent: Agent): void {
    const { leaveMs, leaveTimeoutMs } = agent;
    if (!this.#isCalmSince(leaveMs)) return;
    const runs = this.#history.calls.flatMap(({ run }) => (run?.agent === agent ? run : []));
    const workMs = runs.reduce((last, { endMs }) => Math.max(last, endMs), leaveMs);
    const extraMs = this.#run.now() - Math.min(workMs, leaveMs + leaveTimeoutMs);
    this.#run.mark(workMs > leaveMs ? 'drain checked: busy' : 'drain checked: idle');
    if (extraMs > LEAVE_MS)
      this.#run.report('slow-drain', agent, `it leaves ${Math.round(extraMs)} ms after its drain`);
  }

  /** Whatever the other instances are, a key must always prefer the same one of two. */
  #checkKey(call: Call, member: string): void {
    this.#run.mark('key checked');
    for (const other of call.listed) {
      if (other === member) continue;
      if (this.#preferences.has(`${call.key} ${other} ${member}`))
        this.#report('key-affinity', call, `runs on ${member}, but ${call.key} is on ${other}`);
      this.#preferences.add(`${call.key} ${member} ${other}`);
    }
  }

  #hasCause(call: Call, isAborted: boolean): boolean {
    const { caller, deadlineMs, endMs, outcome, parent, run, skill, to } = call;
    // The renewals of a parent may get stuck.
    const mayLackTime = parent?.call.idleMs !== undefined && !this.#isCalmSince(parent.startMs);
    const isLate = endMs >= deadlineMs - 1 || call.hasLapsed === true || mayLackTime;
    const isCutOff = (agent: Agent): boolean => endMs >= agent.leaveMs + agent.leaveTimeoutMs;
    // A leave only waits for the calls of running handlers.
    const isLeftBehind = parent === undefined ? endMs >= caller.leaveMs : isCutOff(caller);
    const instances = this.#history.instances.filter((one) => one.skill === skill);
    const isReceiverLeaving = instances.some(
      ({ agent }) => agent.name === to && endMs >= agent.leaveMs,
    );
    switch (outcome) {
      case 'ABORTED':
        return isAborted;
      case 'HANDLER_FAILED':
        return run?.outcome === 'threw' || run?.outcome === 'aborted';
      case 'SEND_TIMEOUT':
      case 'QUEUE_FULL':
        // `cluster.send` passes a decline on to its caller.
        return isLate || (to !== undefined && call.declines.length > 0);
      case 'NO_SUCH_MEMBER': {
        // A missing skill must not hold up a leave, or take all of a parent's time.
        const followsUntilMs = call.load.follows ? call.startMs + MISSING_MS - 1 : Infinity;
        const mayGiveUp = endMs >= Math.min(caller.leaveMs, followsUntilMs);
        return isLate || (mayGiveUp && caller.cluster.services.list(skill).length === 0);
      }
      case 'MEMBER_LEAVING':
        return isReceiverLeaving;
      case 'NOT_RUNNING':
        return isLeftBehind;
      case 'MEMBER_UNREACHABLE':
        if (isLeftBehind || (run === undefined ? isReceiverLeaving : isCutOff(run.agent)))
          return true;
        return !this.#isCalmSince(call.startMs);
      case 'NO_HANDLER':
      case 'RESULT_DROPPED':
        return !this.#isCalmSince(call.startMs);
      default:
        return false;
    }
  }

  #isCalmSince(atMs: number): boolean {
    return this.#history.calmSinceMs(this.#run.now()) <= atMs;
  }

  #report(checker: string, call: Call, text: string): void {
    this.#run.report(checker, call.caller, `${describe(call)} ${text}`);
  }
}

export function describe({ id, load, skill, startMs }: Call): string {
  const what = load.items > 0 ? 'stream' : 'call';
  return `${what} ${id} to "${skill}", made at ${Math.round(startMs)} ms,`;
}

/** Errors that say that the handler didn't run. */
const NOT_RUN = new Set(['QUEUE_FULL', 'NO_SUCH_MEMBER', 'NO_HANDLER', 'MEMBER_LEAVING']);
/** Covers a new connection, and the time by which a nested call outlasts its job. */
const LATE_MS = 500;
/** A nested call without a limit of its own waits this long for a skill that has no instance. */
export const MISSING_MS = 10_000;
const AHEAD_MAX = 1000;
const AHEAD_BYTES_MAX = 256 * 1024;
/** Time for the handoff and the broadcast that follow a drain. */
const LEAVE_MS = 3000;
