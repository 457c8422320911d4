import { Plan, type Life } from '../application-scenario.ts';
import type { Setup } from './setup.ts';

/** How a process ends. */
export type Ending = (typeof ENDINGS)[number];
export const ENDINGS = ['leave', 'crash', 'crash', 'power-off'] as const;

/** A scenario of counters so far. The commands are those of `counter-program.ts`. */
export class CounterPlan extends Plan {
  setup: Setup = {};
  /** Jobs need clocks that agree within a second. */
  hasJobs = true;

  /** True if the cluster may wait for good for a process, or a disk, that doesn't return. */
  get needsRestarts(): boolean {
    const { disk, referee, seedCount } = this.setup;
    return seedCount !== undefined || referee === 'function' || disk !== undefined;
  }

  /** Starts the first members, and moves on to the time at which they are settled. */
  start(size: number): void {
    for (let i = 0; i < size; i++) this.addLife(20 * i);
    this.nowMs = WARM_MS;
    this.moments.length = 0;
  }

  end(life: Life, atMs: number, type: Ending): void {
    life.endMs = atMs;
    if (type === 'leave') this.command(atMs, life.name, type);
    else this.faults.push({ atMs, type, node: life.name });
  }

  restart({ name }: Life, atMs: number): void {
    this.faults.push({ atMs, type: 'restart', node: name });
    this.lives.push({ name, startMs: atMs, endMs: Infinity });
  }

  style(): string {
    return this.pick(STYLES);
  }

  call(atMs: number, node: string, workMs = this.pick(WORK_MS)): void {
    const command = this.pick(['lock', 'lock', 'lock', 'acquire', 'singleton']);
    const names = command === 'singleton' ? 'single' : this.pick(['a', 'a', 'a', 'b', 'a+b', node]);
    this.command(atMs, node, command, `${names} ${this.style()} ${workMs}`);
  }

  /** Adds calls of several processes around a time, and one job. */
  work(aroundMs: number): void {
    for (let left = CALLS; left > 0; left--) {
      const atMs = aroundMs + this.pick([-1, 1]) * this.delay(NEAR_MS);
      const running = this.runningAt(atMs);
      if (running.length > 0) this.call(atMs, this.pick(running).name);
    }
    if (!this.hasJobs) return;
    const dueMs = aroundMs - this.delay(500);
    for (const atMs of [dueMs, dueMs + 500 + this.delay(NEAR_MS)]) {
      const argument = `job ${this.style()} ${atMs === dueMs ? 600 : 0}`;
      for (const { name } of this.pickSome(this.runningAt(atMs), 2))
        this.command(atMs, name, 'job', argument);
    }
  }
}

export const NEAR_MS = 3000;
/** A process becomes a voter after 10 s. */
export const WARM_MS = 12_000;
const STYLES = ['awaited', 'awaited', 'unawaited', 'prompt', 'large', 'many', 'delete'];
/** Time between the read and the write of a holder. */
const WORK_MS = [0, 0, 0, 5, 50, 300];
const CALLS = 6;
