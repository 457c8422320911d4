/** What the processes of a test have logged, and what was done to them, by one monotonic clock. */
import { appendFileSync, closeSync, fstatSync, openSync, readSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

export interface Entry {
  readonly atMs: number;
  readonly pid: number;
  readonly text: string;
}

export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export class History {
  readonly file: string;
  readonly #entries: Entry[] = [];
  #readBytes = 0;

  constructor(folder: string) {
    this.file = join(folder, 'history.jsonl');
    writeFileSync(this.file, '');
  }

  /** Makes a process of Node.js and its children record their logs. */
  get env(): NodeJS.ProcessEnv {
    const recorder = pathToFileURL(resolve('test/recipes/recorder.mjs'));
    return { NODE_OPTIONS: `--import=${recorder.href}`, HISTORY_FILE: this.file };
  }

  /** Entries in the order of their times. */
  get entries(): readonly Entry[] {
    const file = openSync(this.file, 'r');
    const bytes = Buffer.alloc(fstatSync(file).size - this.#readBytes);
    readSync(file, bytes, { position: this.#readBytes });
    closeSync(file);
    const whole = bytes.subarray(0, bytes.lastIndexOf('\n') + 1);
    this.#readBytes += whole.length;
    for (const line of String(whole).split('\n').slice(0, -1)) {
      this.#entries.push(JSON.parse(line) as Entry);
    }
    return this.#entries.sort((a, b) => a.atMs - b.atMs);
  }

  /** The last entries, for the message of a failure. */
  get tail(): string {
    const last = this.entries.slice(-40);
    return last.map(({ atMs, pid, text }) => `${atMs.toFixed()} ${pid} ${text}`).join('\n');
  }

  /** Records a step of the test. */
  note(text: string, pid = process.pid): void {
    appendFileSync(this.file, `${JSON.stringify({ atMs: monotonicMs(), pid, text })}\n`);
  }

  /**
   * Sends a signal and records it. The record precedes any reaction to the signal, except that a
   * pause is recorded once it has begun: until then, the process can still take a lock.
   */
  signal(pid: number, signal: NodeJS.Signals): void {
    if (signal === 'SIGSTOP') process.kill(pid, signal);
    this.note(`gets ${signal}`, pid);
    if (signal !== 'SIGSTOP') process.kill(pid, signal);
  }

  matching(pattern: RegExp, afterMs = 0): Entry[] {
    return this.entries.filter(({ atMs, text }) => atMs > afterMs && pattern.test(text));
  }

  /** Resolves with the first matching entry after this time. */
  async next(pattern: RegExp, afterMs = monotonicMs()): Promise<Entry> {
    return this.until(String(pattern), () => this.matching(pattern, afterMs)[0]);
  }

  /** Repeats `find` until it has a result. Its failure shows the last entries. */
  async until<T>(what: string, find: () => Found<T> | Promise<Found<T>>): Promise<T> {
    for (const endMs = monotonicMs() + WAIT_MS_MAX; monotonicMs() < endMs; await sleep(200)) {
      const found = await find();
      if (found !== undefined && found !== false) return found;
    }
    throw new Error(`waited in vain for ${what}:\n${this.tail}`);
  }
}

type Found<T> = T | false | undefined;

/** Far above the wait for a founding. Below the limit of a test, so that the cause is shown. */
const WAIT_MS_MAX = 100_000;
