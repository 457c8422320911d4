/** Makes the calls of one process, and records how they end. */
import type { Io, Signal } from '../../../../cluster/io.ts';
import { ln } from '../../../../core/logarithm.ts';
import { createAbortController } from '../../../../membership/api/node-handle.ts';
import { codeOf } from '../counters/counter.ts';
import type { WorldRun } from '../world-run.ts';
import type { CallChecker } from './call-checker.ts';
import type { History } from './history.ts';
import type { Load } from './load.ts';
import type { Agent, Batch, Call, Run } from './records.ts';

/** What the programs of one run share. */
export interface Stage {
  readonly run: WorldRun;
  readonly history: History;
  readonly checker: CallChecker;
}

export class Caller {
  readonly #stage: Stage;
  readonly #io: Io;
  readonly #self: Agent;

  constructor(stage: Stage, io: Io, self: Agent) {
    this.#stage = stage;
    this.#io = io;
    this.#self = self;
  }

  /** Starts calls at random times, without waiting for their results. */
  async offer(load: Load): Promise<void> {
    const { history, run } = this.#stage;
    const batch: Batch = { caller: this.#self, load, startMs: run.now(), calls: [] };
    history.batches.push(batch);
    while (this.#self.leaveMs === Infinity) {
      const draw = this.#io.random();
      for (let left = load.burst; left > 0; left--) {
        const call = this.begin(load, draw);
        batch.calls.push(call);
        this.#finish(call).catch(() => {}); // The checker has seen the error.
      }
      const gapMs = (-1000 * ln(1 - this.#io.random())) / load.perSecond;
      if (run.now() + gapMs >= batch.startMs + load.forMs) return;
      await this.#io.sleep(gapMs);
    }
  }

  /** Records a call for `send` or `stream`. `draw` chooses its key or its member. */
  begin(load: Load, draw: number, parent?: Run): Call {
    const { history, run } = this.#stage;
    const skill = load.steps > 0 && parent === undefined ? 'plan' : 'step';
    const listed = this.#self.cluster.services.list('step').map(({ member }) => member);
    const startMs = run.now();
    // A planner relies on the deadline of its job.
    const timeoutMs = load.timeoutMs * (parent === undefined ? 1 : 2);
    const call: Call = {
      id: history.calls.length,
      caller: this.#self,
      skill,
      load,
      key: load.keys > 0 && skill === 'step' ? `k${Math.floor(draw * load.keys)}` : undefined,
      to: load.direct ? listed[Math.floor(draw * listed.length)] : undefined,
      parent,
      startMs,
      timeoutMs,
      deadlineMs: Math.min(startMs + timeoutMs, parent?.deadlineMs ?? Infinity),
      listed,
      read: 0,
      awaitedMs: startMs,
      endMs: Infinity,
    };
    history.calls.push(call);
    history.open.add(call);
    return call;
  }

  async send(call: Call, signal: Signal | undefined): Promise<void> {
    const { id, key, skill, timeoutMs, to } = call;
    const { cluster } = this.#self;
    const options = { signal, timeoutMs };
    try {
      const result = await (to === undefined
        ? cluster.services.send(skill, id, { ...options, key })
        : cluster.send(to, skill, id, options));
      this.#stage.checker.checkResult(call, result);
    } catch (error) {
      this.#end(call, codeOf(error) ?? String(error), signal);
      throw error;
    }
    this.#end(call, 'ok', signal);
  }

  async *stream(call: Call, signal: Signal | undefined): AsyncGenerator<string> {
    const { id, key, skill, timeoutMs } = call;
    const options = { key, signal, timeoutMs };
    let outcome = 'break';
    try {
      for await (const item of this.#self.cluster.services.stream<string>(skill, id, options)) {
        this.#stage.checker.checkItem(call, item);
        call.read++;
        call.awaitedMs = Infinity;
        yield item;
        call.awaitedMs = this.#stage.run.now();
      }
      outcome = 'ok';
    } catch (error) {
      outcome = codeOf(error) ?? String(error);
      throw error;
    } finally {
      this.#end(call, outcome, signal);
    }
  }

  /** Keeps `Call.listed` up to date until the process leaves. */
  async watchWorkers(): Promise<void> {
    for await (const instances of this.#self.cluster.services.watch('step')) {
      const members = new Set(instances.map(({ member }) => member));
      for (const call of this.#stage.history.open)
        if (call.caller === this.#self) call.listed = call.listed.filter((one) => members.has(one));
    }
  }

  async #finish(call: Call): Promise<void> {
    const { breakAt, cancelMs, items, readMs, stallMs } = call.load;
    const stop = cancelMs > 0 ? createAbortController() : undefined;
    if (stop !== undefined) void this.#io.sleep(cancelMs).then(() => stop.abort(undefined));
    if (items === 0) return this.send(call, stop?.signal);
    for await (const _ of this.stream(call, stop?.signal)) {
      const busyMs = readMs + (call.read === 1 ? stallMs : 0);
      if (busyMs > 0) await this.#io.sleep(busyMs);
      if (call.read === breakAt) break;
    }
  }

  #end(call: Call, outcome: string, signal: Signal | undefined): void {
    const { checker, history, run } = this.#stage;
    if (this.#self.isDown) return;
    call.outcome = outcome;
    call.endMs = run.now();
    history.open.delete(call);
    checker.checkEnd(call, signal?.aborted === true);
  }
}
