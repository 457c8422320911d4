/**
 * A script as a child process whose functions, the steps, its parent calls. The script gets its
 * options as JSON in its argument, and replies to each `StepCall` with a `StepReply`.
 */
import { fork, type ChildProcess } from 'node:child_process';

export interface StepCall {
  readonly id: number;
  readonly step: string;
  readonly args: readonly unknown[];
}

export interface StepReply {
  readonly id: number;
  readonly result: unknown;
}

export class StepProcess<Steps extends Record<keyof Steps, (...args: never[]) => unknown>> {
  readonly child: ChildProcess;
  readonly #open = new Map<number, { resolve(result: unknown): void; reject(why: Error): void }>();
  readonly #closed: Promise<void>;
  #errorOutput = '';
  #hasEnded = false;
  #nextId = 0;

  constructor(script: string, options: object, env: NodeJS.ProcessEnv = {}) {
    this.child = fork(script, [JSON.stringify(options)], {
      env: { ...process.env, ...env },
      execArgv: ['--expose-gc'],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    this.child.stderr!.setEncoding('utf8').on('data', (text) => (this.#errorOutput += text));
    this.child.on('message', ({ id, result }: StepReply) => {
      this.#open.get(id)?.resolve(result);
      this.#open.delete(id);
    });
    this.#closed = new Promise((resolve) => this.child.on('close', () => resolve()));
    this.child.on('close', () => {
      this.#hasEnded = true;
      this.#rejectOpenCalls();
    });
  }

  /** Standard error so far. */
  get errorOutput(): string {
    return this.#errorOutput;
  }

  /** Rejects if the process ends, which it does when a step fails. */
  ask<Step extends keyof Steps & string>(
    step: Step,
    ...args: Parameters<Steps[Step]>
  ): Promise<Awaited<ReturnType<Steps[Step]>>> {
    return new Promise((resolve, reject) => {
      const call: StepCall = { id: this.#nextId++, step, args };
      this.#open.set(call.id, { resolve, reject });
      // Sending fails only if the process is ending, and its end rejects the open calls.
      if (this.#hasEnded) this.#rejectOpenCalls();
      else this.child.send(call, () => {});
    });
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.#closed;
  }

  #rejectOpenCalls(): void {
    const error = new Error(`a process has ended:\n${this.#errorOutput}`);
    for (const call of this.#open.values()) call.reject(error);
    this.#open.clear();
  }
}
