/**
 * The wait of a leaving node for its running handlers. It refuses new calls meanwhile, except those
 * that another waiting handler may need: its keys only move once it has left, so a nested
 * `ring.send` to itself or to another leaving member would deadlock.
 *
 * A node can't tell whether a handler or a timer makes a call. So calls are admitted in rounds,
 * which limits how long a timer can keep a drain going:
 *
 * | round | calls                               | admitted while           |
 * | ----- | ----------------------------------- | ------------------------ |
 * | 0     | those that ran when the drain began |                          |
 * | 1     | from another draining member        | round 0 runs             |
 * | 2     | from another draining member        | round 1 runs             |
 * | last  | from this node                      | an earlier round runs    |
 */
import type { ReceivedCall } from './received-call.ts';

export class Drain {
  /** Resolves when no handler is left. */
  readonly done: Promise<void>;
  isDone = false;
  readonly #ownName: string;
  readonly #rounds: readonly Set<ReceivedCall>[];
  readonly #resolve: () => void;

  constructor(ownName: string, running: readonly ReceivedCall[]) {
    this.#ownName = ownName;
    this.#rounds = [new Set(running), new Set(), new Set(), new Set()];
    ({ promise: this.done, resolve: this.#resolve } = Promise.withResolvers<void>());
    this.#check();
  }

  /** True if a handler may be waiting for a call that this node makes now. */
  get needsCalls(): boolean {
    return !this.isDone && this.#oldestRound < LAST_ROUND;
  }

  /** Returns false if a new call must be refused. */
  admit(call: ReceivedCall): boolean {
    const { context, from } = call.event;
    const isOwn = from === this.#ownName;
    if (this.isDone) return isOwn; // Shutdown code may call this node's own handlers.
    const round = isOwn ? LAST_ROUND : this.#oldestRound + 1;
    const isAdmitted = isOwn ? this.needsCalls : context?.isForDrain === true && round < LAST_ROUND;
    if (isAdmitted) this.#rounds[round]!.add(call);
    return isAdmitted;
  }

  remove(call: ReceivedCall): void {
    for (const calls of this.#rounds) calls.delete(call);
    this.#check();
  }

  get #oldestRound(): number {
    return this.#rounds.findIndex(({ size }) => size > 0);
  }

  #check(): void {
    this.isDone = this.#oldestRound < 0;
    if (this.isDone) this.#resolve();
  }
}

const LAST_ROUND = 3;
