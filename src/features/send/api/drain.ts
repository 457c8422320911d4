/**
 * The wait of a leaving node for its running handlers. It refuses new calls meanwhile, except those
 * that another waiting handler may need: its keys only move once it has left, so a nested
 * `ring.send` to itself or to another leaving member would deadlock.
 *
 * A node can't tell which handler makes a call, so it marks all of its calls with a *depth*:
 *
 * | while this node runs                          | its calls have the depth |
 * | --------------------------------------------- | ------------------------ |
 * | a handler that started before the drain       | 1                        |
 * | only handlers for others' calls of depth 1    | 2                        |
 * | anything else                                 | 0, and are refused       |
 *
 * So a timer that keeps calling can't keep a drain going, here or on another member.
 */
import type { ReceivedCall } from './received-call.ts';

export class Drain {
  /** Resolves when no handler is left. */
  readonly done: Promise<void>;
  isDone = false;
  readonly #ownName: string;
  /** The running calls, by the depth of the calls that they make. */
  readonly #byDepth: readonly Set<ReceivedCall>[];
  #resolve = (): void => {};

  constructor(ownName: string, running: readonly ReceivedCall[]) {
    this.#ownName = ownName;
    this.#byDepth = [new Set(), new Set(running), new Set()];
    this.done = new Promise((resolve) => (this.#resolve = resolve));
    this.#check();
  }

  /** Depth of a call that this node makes now. */
  get depth(): number {
    const index = this.#byDepth.findIndex((calls, depth) => depth > 0 && calls.size > 0);
    return Math.max(0, index);
  }

  /** Returns false if a new call must be refused. */
  admit(call: ReceivedCall): boolean {
    const { drainDepth, from } = call.event;
    const isOwn = from === this.#ownName;
    if (this.isDone) return isOwn; // Shutdown code may call this node's own handlers.
    if (drainDepth === 0) return false;
    this.#byDepth[drainDepth === 1 && !isOwn ? 2 : 0]!.add(call);
    return true;
  }

  remove(call: ReceivedCall): void {
    for (const calls of this.#byDepth) calls.delete(call);
    this.#check();
  }

  #check(): void {
    this.isDone = this.#byDepth.every(({ size }) => size === 0);
    if (this.isDone) this.#resolve();
  }
}
