/** One served skill, as its handlers see it. */
import type { Agent, Run, Skill } from './records.ts';

/** `fail` and `decline` throw at once, `stall` waits for its signal, and `hang` ignores it. */
export type Defect = 'fail' | 'decline' | 'stall' | 'hang';

export class Instance {
  readonly agent: Agent;
  readonly skill: Skill;
  readonly slots: number;
  onePerKey = false;
  readonly running = new Set<Run>();
  /** Its health check fails until then. */
  sickUntilMs = -Infinity;
  defect: { readonly type: Defect; readonly untilMs: number } | undefined;
  /** The latest time at which the breaker's rules let its last rest end. */
  #restUntilMs = -Infinity;
  /** Last time at which it started a call, or had no free slot. */
  #busyMs: number;
  /** Since its last success. */
  readonly #failed = new Set<Run>();
  #trippedMs = Infinity;
  /** Callers that have ever had a success. */
  readonly #served = new Set<string>();
  /** Callers that may ignore new rests, each with the end of the rests before its success. */
  readonly #exempt = new Map<string, number>();

  constructor(agent: Agent, skill: Skill, slots: number, now: number) {
    this.agent = agent;
    this.skill = skill;
    this.slots = slots;
    this.#busyMs = now;
  }

  isOffered(now: number): boolean {
    return !this.agent.isDown && now < this.agent.leaveMs && now >= this.sickUntilMs;
  }

  /** Since when it could have started a call of this caller, but has started none. */
  idleSinceMs({ name }: Agent): number {
    if (this.running.size >= this.slots) return Infinity;
    return Math.max(this.#busyMs, this.#exempt.get(name) ?? this.#restUntilMs, this.sickUntilMs);
  }

  handleStart(run: Run): void {
    const now = (this.#busyMs = run.startMs);
    this.running.add(run);
    if (now >= this.#trippedMs && now < this.#restUntilMs + REST_MS_MAX) this.#rest(now);
  }

  handleEnd(run: Run): void {
    const { call, deadlineMs, endMs: now, outcome } = run;
    if (this.running.size >= this.slots) this.#busyMs = now;
    this.running.delete(run);
    if (outcome === 'threw' || now > deadlineMs - NEAR_MS) return this.handleFailure(run, now);
    if (outcome !== 'returned') return;
    this.#failed.clear();
    this.#trippedMs = Infinity;
    this.#served.add(call.caller.name);
    this.#exempt.set(call.caller.name, this.#restUntilMs);
  }

  /** A run has thrown, or is still running at its deadline. */
  handleFailure(run: Run, now: number): void {
    if (this.#served.has(run.call.caller.name)) this.#exempt.clear();
    if (this.#failed.has(run) || this.#failed.add(run).size < FAILURES_MIN) return;
    this.#trippedMs = Math.min(this.#trippedMs, now);
    this.#rest(now);
  }

  /** Rests double, so each is about as long as all before it. */
  #rest(now: number): void {
    const restMs = Math.min(REST_MS_MAX, REST_MS_MIN + now - this.#trippedMs);
    this.#restUntilMs = Math.max(this.#restUntilMs, now + restMs);
  }
}

/** The documented rules. They aren't imported, so that the search notices a change. */
const FAILURES_MIN = 3;
const REST_MS_MIN = 1000;
const REST_MS_MAX = 30_000;
/** A cancel so close to the deadline counts as a timeout. */
const NEAR_MS = 200;
