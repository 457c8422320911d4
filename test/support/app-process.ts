/** A script as a child process, for tests and benchmarks of several processes. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';

export class AppProcess {
  /** Lines of standard output and standard error so far. */
  readonly lines: string[] = [];
  readonly child: ChildProcessWithoutNullStreams;
  readonly #changes = new EventEmitter();
  #hasEnded = false;

  /** A script in this checkout can import `hearsay` after a build. */
  constructor(
    args: readonly string[],
    { env = {}, cwd = process.cwd(), command = process.execPath } = {},
  ) {
    this.child = spawn(command, args, { cwd, env: { ...process.env, ...env } });
    for (const input of [this.child.stdout, this.child.stderr]) {
      createInterface({ input }).on('line', (line) => {
        this.lines.push(line);
        this.#changes.emit('change');
      });
    }
    this.child.on('close', () => {
      this.#hasEnded = true;
      this.#changes.emit('change');
    });
  }

  /** Resolves with the first matching line from index `from` on. Rejects if the process ends. */
  async line(pattern: RegExp, from = 0): Promise<RegExpExecArray> {
    for (let i = from; ; i++) {
      while (i >= this.lines.length) {
        if (this.#hasEnded) throw new Error(`ended without ${pattern}:\n${this.lines.join('\n')}`);
        await once(this.#changes, 'change');
      }
      const match = pattern.exec(this.lines[i]!);
      if (match !== null) return match;
    }
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.child.kill(signal);
    await this.ended();
  }

  /** Resolves with the exit code. */
  async ended(): Promise<number | null> {
    while (!this.#hasEnded) await once(this.#changes, 'change');
    return this.child.exitCode;
  }
}
