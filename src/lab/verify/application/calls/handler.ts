/** The handler of one instance. A worker takes its time, and a planner calls workers. */
import type { Io, Signal } from '../../../../cluster/io.ts';
import { Declined } from '../../../../features/kit/declined.ts';
import type { Caller, Stage } from './caller.ts';
import type { Instance } from './instance.ts';
import { BAD_INPUT, RETRY_AFTER_MS, type Call, type Run } from './records.ts';

/** Like the client of a model, a handler reports an abort with an error class of its own. */
export class StoppedError extends Error {
  static readonly TEXT = 'stopped by its signal';
  override readonly message = StoppedError.TEXT;
}

interface Message {
  /** The id of the call. */
  readonly payload: number;
  readonly key?: string;
  readonly leftMs: number;
  readonly signal: Signal;
}

export class Handler {
  readonly #stage: Stage;
  readonly #io: Io;
  readonly #caller: Caller;
  readonly #instance: Instance;

  constructor(stage: Stage, io: Io, caller: Caller, instance: Instance) {
    this.#stage = stage;
    this.#io = io;
    this.#caller = caller;
    this.#instance = instance;
  }

  handle({ key, leftMs, payload, signal }: Message): unknown {
    const call = this.#stage.history.calls[payload]!;
    const run = this.#begin(call, leftMs, key);
    if (this.#declines(run)) {
      this.#end(run, true, signal);
      call.run = undefined;
      call.declines.push({ agent: run.agent, atMs: run.startMs });
      throw new Declined('busy', { retryAfterMs: RETRY_AFTER_MS });
    }
    return call.load.items > 0 ? this.#stream(run, signal) : this.#answer(run, signal);
  }

  async #answer(run: Run, signal: Signal): Promise<number> {
    const { id, load, skill } = run.call;
    let hasThrown = true;
    try {
      await this.#sufferDefect(signal);
      if (skill === 'plan') {
        for (let left = load.steps; left > 0; left--)
          await this.#caller.send(this.#nested(run), signal);
      } else if (load.poison) throw badInput();
      else await this.#work(this.#durationOf(run.call), signal);
      hasThrown = false;
      return id;
    } finally {
      this.#end(run, hasThrown, signal);
    }
  }

  async *#stream(run: Run, signal: Signal): AsyncGenerator<string> {
    const { id, skill } = run.call;
    let hasThrown = false;
    try {
      await this.#sufferDefect(signal);
      const items =
        skill === 'plan'
          ? this.#caller.stream(this.#nested(run), signal)
          : this.#items(run.call, signal);
      for await (const item of items) {
        run.made++;
        run.yieldedMs = this.#stage.run.now();
        this.#stage.checker.checkReadAhead(run);
        yield item;
        run.yieldedMs = Infinity;
      }
    } catch (error) {
      hasThrown = true;
      // Some generators just return when their signal aborts.
      if (!signal.aborted || id % 2 === 0) throw error;
    } finally {
      this.#end(run, hasThrown, signal);
    }
  }

  async *#items(call: Call, signal: Signal): AsyncGenerator<string> {
    const { declines, itemBytes, items, poison, workMs } = call.load;
    for (let i = 0; i < items; i++) {
      if (workMs > 0) await this.#work(this.#durationOf(call), signal);
      yield `${i}`.padEnd(itemBytes);
    }
    if (poison) throw declines > 0 ? new Declined('too late') : badInput();
  }

  #declines({ call: { declines, load, skill }, startMs }: Run): boolean {
    const { type, untilMs = 0 } = this.#instance.defect ?? {};
    if (type === 'decline' && startMs < untilMs) return true;
    return skill === 'step' && declines.length < load.declines;
  }

  async #sufferDefect(signal: Signal): Promise<void> {
    const { type, untilMs = 0 } = this.#instance.defect ?? {};
    const leftMs = untilMs - this.#stage.run.now();
    if (leftMs <= 0 || type === 'decline') return;
    if (type === 'fail') throw new Error('broken');
    await (type === 'hang' ? this.#io.sleep(leftMs) : this.#work(leftMs, signal));
  }

  #work(ms: number, signal: Signal): Promise<void> {
    return new Promise((resolve, reject) => {
      const stop = (): void => reject(new StoppedError());
      if (signal.aborted) return stop();
      signal.addEventListener('abort', stop);
      const finish = (): void => {
        signal.removeEventListener('abort', stop);
        resolve();
      };
      void this.#io.sleep(ms).then(finish);
    });
  }

  #durationOf({ load }: Call): number {
    return load.workMs * (1 + load.spread * (2 * this.#io.random() - 1));
  }

  #nested(run: Run): Call {
    return this.#caller.begin(run.call.load, this.#io.random(), run);
  }

  #begin(call: Call, leftMs: number, key: string | undefined): Run {
    const instance = this.#instance;
    const startMs = this.#stage.run.now();
    const hangs = instance.defect?.type === 'hang' && startMs < instance.defect.untilMs;
    const deadlineMs = call.load.bySignal ? call.deadlineMs : startMs + leftMs;
    const times = { startMs, deadlineMs, yieldedMs: Infinity, endMs: Infinity };
    const run = { call, agent: instance.agent, hangs, made: 0, ...times };
    this.#stage.checker.checkStart(run, instance);
    this.#stage.turns.checkStart(run, instance, key);
    call.run = run;
    instance.handleStart(run);
    return run;
  }

  #end(run: Run, hasThrown: boolean, signal: Signal): void {
    run.endMs = this.#stage.run.now();
    if (signal.aborted) this.#stage.checker.checkAbort(run);
    if (signal.aborted) run.outcome = 'aborted';
    else run.outcome = hasThrown ? 'threw' : 'returned';
    this.#instance.handleEnd(run);
  }
}

function badInput(): Error {
  return Object.assign(new Error(BAD_INPUT.message), BAD_INPUT);
}
