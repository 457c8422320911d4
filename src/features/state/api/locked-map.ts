/**
 * Makes locks, singletons and jobs cover the map.
 *
 * Every write of this process counts for all that it holds at the time, because the work under a
 * lock can run anywhere. Only a refusal needs to know whose function is running.
 */
import { Fifo } from '../../../core/limits/fifo.ts';
import type { HoldContext } from '../../kit/hold-context.ts';
import { scopesOf, type GrantedWrites, type Hold, type MapCover } from '../../kit/lock-cover.ts';
import type { HeldLocks } from '../locked/locked-wait.ts';
import type { StateHandle } from './key-value-view.ts';

export class LockedMap implements MapCover {
  readonly #handle: StateHandle;
  readonly #context: HoldContext;
  /** The catch-ups that are running. `start` is gone once the function has started without. */
  readonly #behind = new Map<number, { readonly hold: Hold; start: (() => void) | undefined }>();
  /** The numbers of the open writes, in order, and the functions that wait for them. */
  readonly #open = new Set<number>();
  readonly #finished = new Fifo<{ readonly lastWrite: number; readonly release: () => void }>();
  #lastWrite = 0;
  #lastId = 0;

  constructor(handle: StateHandle, context: HoldContext) {
    this.#handle = handle;
    this.#context = context;
    handle.events.on(['caught-up', 'catch-up-overdue'], ({ id, type }) => {
      const behind = this.#behind.get(id);
      if (behind === undefined) return;
      const { hold, start } = behind;
      if (type === 'caught-up') this.#end(id, hold);
      else if (!hold.mayStartBehind || !context.isAvailable) return;
      behind.start = undefined;
      start?.();
    });
    handle.events.on('instance-ended', () => {
      for (const { start } of this.#behind.values()) start?.();
      this.#behind.clear();
    });
  }

  /** Undefined unless this process holds something. */
  get held(): HeldLocks | undefined {
    const { running } = this.#context;
    if (running.size === 0) return undefined;
    const calls = this.#context.enclosing.map(({ id }) => id).filter((id) => id !== undefined);
    const holds = running.size > SCOPES_MAX ? [] : [...running];
    const scopes = [...new Set(holds.flatMap(({ names }) => scopesOf(names)))];
    const hasJob = this.#context.jobCount > 0;
    const isInJob = hasJob && this.#context.enclosing.some(({ id }) => id === undefined);
    return { scopes: scopes.length > SCOPES_MAX ? [] : scopes, calls, hasJob, isInJob };
  }

  /** The hold of the present function, if it has started without the earlier writes. */
  get behind(): Hold | undefined {
    if (this.#behind.size === 0) return undefined;
    return this.#context.enclosing.find(({ catchUpId }) => catchUpId !== undefined);
  }

  /** True inside a function whose lease has ended. */
  hasExpired(what: string): boolean {
    return this.#context.enclosing.some(
      ({ id }) =>
        id !== undefined &&
        !this.#handle.command(what, (state, env) => state.locks().holds(env, id)),
    );
  }

  /** Makes the functions that are running now wait for this write. */
  track(ended: Promise<void>): void {
    const number = ++this.#lastWrite;
    const remove = (): void => {
      this.#open.delete(number);
      const [first = Infinity] = this.#open;
      while ((this.#finished.head?.lastWrite ?? Infinity) < first)
        this.#finished.shift()!.release();
    };
    this.#open.add(number);
    ended.then(remove, remove);
  }

  catchUp(hold: Hold, writes: GrantedWrites | undefined, start: () => void): void {
    const { feature, node } = this.#handle;
    const isCurrent = writes !== undefined && feature!.catchUp.isCurrent(hold.names, writes);
    // A job can be granted in the last moment of a leave.
    if (isCurrent || node.last!.phase === 'stopped') return start();
    const id = (hold.catchUpId = ++this.#lastId);
    const later = this.#handle.later({ whileLeaving: true });
    this.#behind.set(id, { hold, start });
    // This runs inside the protocol.
    void Promise.resolve().then(() =>
      later(
        ({ catchUp }, env) => this.#behind.has(id) && catchUp.start(env, id, hold.names, writes),
      ),
    );
  }

  cancel(hold: Hold): void {
    const id = hold.catchUpId;
    if (id === undefined) return;
    this.#end(id, hold);
    this.#handle.feature!.catchUp.cancel(id);
  }

  async run<T>(hold: Hold, run: () => T): Promise<T> {
    const before = this.#lastWrite;
    try {
      return await this.#context.run(hold, run);
    } finally {
      this.#context.end(hold);
      const lastWrite = this.#lastWrite;
      const [first = Infinity] = lastWrite > before ? this.#open : [];
      if (first <= lastWrite)
        await new Promise<void>((release) => this.#finished.push({ lastWrite, release }));
    }
  }

  #end(id: number, hold: Hold): void {
    hold.catchUpId = undefined;
    this.#behind.delete(id);
  }
}

/** A write under more locks counts for all, so that its cost doesn't grow with their number. */
const SCOPES_MAX = 32;
