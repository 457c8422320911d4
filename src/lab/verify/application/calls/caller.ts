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
import type { TurnChecker } from './turn-checker.ts';

/** What the programs of one run share. */
export interface Stage {
  readonly run: WorldRun;
  readonly history: History;
  readonly checker: CallChecker;
  readonly turns: TurnChecker;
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
    const factor = parent === undefined ? 1 : load.follows ? 0 : 2;
    const timeoutMs = factor * load.timeoutMs || undefined;
    const idleMs = (factor > 0 && load.idleMs) || undefined;
    const limitMs = Math.min(timeoutMs ?? Infinity, idleMs ?? Infinity);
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
      idleMs,
      deadlineMs: Math.min(startMs + limitMs, parent?.deadlineMs ?? Infinity),
      declines: [],
      behindMs: -Infinity,
      listed,
      read: 0,
      awaitedMs: startMs,
      endMs: Infinity,
    };
    if (parent !== undefined) parent.nested = call;
    history.calls.push(call);
    history.open.add(call);
    return call;
  }

  async send(call: Call, signal: Signal | undefined): Promise<void> {
    const { id, key, load, parent, skill, timeoutMs, to } = call;
    const { cluster } = this.#self;
    const options = { signal, timeoutMs: load.bySignal && !parent ? undefined : timeoutMs };
    call.signal = signal;
    try {
      const result = await (to === undefined
        ? cluster.services.send(skill, id, { ...options, key })
        : cluster.send(to, skill, id, options));
      this.#stage.checker.checkResult(call, result);
    } catch (error) {
      this.#stage.checker.checkError(call, error);
      this.#end(call, codeOf(error) ?? String(error), signal);
      throw error;
    }
    this.#end(call, 'ok', signal);
  }

  async *stream(call: Call, signal: Signal | undefined): AsyncGenerator<string> {
    const { id, idleMs, key, skill, timeoutMs } = call;
    const options = { key, signal, timeoutMs, ...(idleMs !== undefined && { idleMs }) };
    call.signal = signal;
    let outcome = 'break';
    try {
      for await (const item of this.#self.cluster.services.stream<string>(skill, id, options)) {
        this.#stage.checker.checkItem(call, item);
        call.read++;
        if (idleMs !== undefined) renew(call, this.#stage.run.now(), idleMs);
        call.awaitedMs = Infinity;
        yield item;
        call.awaitedMs = this.#stage.run.now();
      }
      outcome = 'ok';
    } catch (error) {
      this.#stage.checker.checkError(call, error);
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
    const { breakAt, bySignal, cancelMs, items, readMs, stallMs, timeoutMs } = call.load;
    const [stopMs, reason] = bySignal ? [timeoutMs, { name: 'TimeoutError' }] : [cancelMs];
    const stop = stopMs > 0 ? createAbortController() : undefined;
    if (stop !== undefined) void this.#io.sleep(stopMs).then(() => stop.abort(reason));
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

/** Moves the deadlines of a stream, of its handler, and of what that has called. */
function renew(call: Call, now: number, idleMs: number): void {
  call.hasLapsed ||= now >= call.deadlineMs;
  const { parent, run, startMs, timeoutMs = Infinity } = call;
  const untilMs = Math.min(now + idleMs, startMs + timeoutMs, parent?.deadlineMs ?? Infinity);
  call.deadlineMs = Math.max(call.deadlineMs, untilMs);
  if (run === undefined) return;
  run.deadlineMs = Math.max(run.deadlineMs, call.deadlineMs);
  const { nested } = run;
  if (nested === undefined) return;
  // A relay that waits for an item has only the time of its own `idleMs`.
  if (nested.idleMs === undefined) renew(nested, now, Infinity);
  else if (nested.awaitedMs === Infinity) renew(nested, now, idleMs - RENEWAL_MS);
}

/** A renewal may be skipped for a tenth of `idleMs`, and then has to cross the network. */
const RENEWAL_MS = 1200;
