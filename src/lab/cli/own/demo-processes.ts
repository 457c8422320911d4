import { fork, type ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { HearsayError } from '../../../core/index.ts';
import type { DemoAction } from '../../own/demo-steps.ts';
import type { OwnConfig } from '../../own/own-config.ts';
import { keyAndValue } from '../../own/own-run.ts';
import { Views } from '../../own/views.ts';
import type { Notice, Order } from './demo-process.ts';
import { heapLimitMb } from './supervise.ts';

/** Precision of a measured time. */
const POLL_MS = 5;
/** Enough for 40 processes on one slow core. */
const SPAWN_MS_MAX = 120_000;

/** The real processes of a user's file, and what they believe. */
export class DemoProcesses {
  readonly #views = new Views();
  readonly #path: string;
  readonly #configs: readonly OwnConfig[];
  readonly #loss: number;
  readonly #children = new Map<string, ChildProcess>();
  readonly #ports = new Map<string, number>();
  #cutOff: readonly string[] = [];
  #originMs: number | undefined;
  #failure: string | undefined;

  constructor(path: string, configs: readonly OwnConfig[], loss: number) {
    this.#path = path;
    this.#configs = configs;
    this.#loss = loss;
  }

  /** Creates the missing processes. They wait for `start`, so their loading is not measured. */
  async spawn(): Promise<void> {
    for (const { name } of this.#configs) if (!this.#children.has(name)) this.#fork(name);
    const takenMs = await this.until(() => this.#ports.size === this.#configs.length, SPAWN_MS_MAX);
    if (takenMs === Infinity)
      throw new HearsayError('FAILED', 'the processes did not start in time');
    this.#sendPorts();
  }

  /** Starts the program in each process that waits. */
  start(): void {
    const nowMs = performance.now() - (this.#originMs ??= performance.now());
    for (const config of this.#configs) {
      if (this.#views.running.has(config.name)) continue;
      this.#order(config.name, { type: 'start', config, nowMs, loss: this.#loss });
    }
  }

  apply(action: DemoAction): void {
    if (action.type === 'restart') this.start();
    else if (action.type === 'crash') this.#kill(action.node);
    else if (action.type === 'command') {
      const [key, value] = keyAndValue(action.argument);
      this.#order(action.node, { type: 'write', key, value });
    } else {
      this.#cutOff = action.type === 'partition' ? action.groups[0]! : [];
      this.#sendPorts();
    }
  }

  /** Returns the milliseconds until the condition held, or Infinity after `waitMs`. */
  async until(isDone: (views: Views) => boolean, waitMs: number): Promise<number> {
    const startMs = performance.now();
    for (let takenMs = 0; takenMs < waitMs; takenMs = performance.now() - startMs) {
      if (this.#failure !== undefined) throw new HearsayError('FAILED', this.#failure);
      if (isDone(this.#views)) return Math.round(takenMs);
      await sleep(POLL_MS);
    }
    return Infinity;
  }

  killAll(): void {
    for (const name of this.#children.keys()) this.#kill(name);
  }

  #fork(name: string): void {
    const child = fork(new URL('./demo-process.js', import.meta.url), [this.#path], {
      execArgv: [`--max-old-space-size=${heapLimitMb()}`],
      serialization: 'advanced',
    });
    this.#children.set(name, child);
    child.on('message', (notice: Notice) => {
      if (notice.type === 'listening') this.#ports.set(name, notice.port);
      else if (notice.type === 'failed') this.#failure ??= notice.text;
      else this.#views.apply(name, notice);
    });
    child.on('error', ({ message }) => (this.#failure ??= `process ${name}: ${message}`));
    child.on('exit', () => (this.#failure ??= `process ${name} exited unexpectedly`));
  }

  #kill(name: string): void {
    this.#children
      .get(name)!
      .removeAllListeners('exit')
      .removeAllListeners('message')
      .kill('SIGKILL');
    this.#children.delete(name);
    this.#ports.delete(name);
    this.#views.apply(name, { type: 'ended' });
    this.#sendPorts();
  }

  #sendPorts(): void {
    const side = (name: string): boolean => this.#cutOff.includes(name);
    for (const name of this.#children.keys()) {
      const ports = new Map([...this.#ports].filter(([other]) => side(other) === side(name)));
      this.#order(name, { type: 'ports', ports });
    }
  }

  #order(name: string, order: Order): void {
    this.#children.get(name)!.send(order);
  }
}
