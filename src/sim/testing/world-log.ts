import { secondsText } from '../../core/quantity-text.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import { hashText } from '../../core/index.ts';

/** A line logged by a process. */
export interface LogLine {
  /** Simulated time elapsed, in ms. */
  readonly atMs: number;
  /** Name of the process. */
  readonly by: string;
  /** Severity of the line. */
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  /** The logged text. */
  readonly text: string;
}

/** Limit for all processes together. A line takes some 200 bytes; the oldest are dropped. */
const LINES_MAX = 20_000;

/** Log of all processes, in order. */
export class WorldLog {
  readonly #elapsedMs: () => number;
  #lines: LogLine[] = [];
  #hash = 0;

  constructor(elapsedMs: () => number) {
    this.#elapsedMs = elapsedMs;
  }

  get lines(): readonly LogLine[] {
    return this.#lines;
  }

  /** Hash over all lines ever written, as 8 hexadecimal digits. */
  get hash(): string {
    return this.#hash.toString(16).padStart(8, '0');
  }

  write(by: string, level: LogLine['level'], text: string): void {
    const line = { atMs: this.#elapsedMs(), by, level, text };
    this.#hash = hashText(lineText(line), this.#hash);
    this.#lines.push(line);
    if (this.#lines.length > LINES_MAX) this.#lines = this.#lines.slice(LINES_MAX / 2);
  }

  /** A logger for a process. It also writes to the process's own logger, if any. */
  logger(by: string, own?: Logger): Logger {
    const at = (level: LogLine['level']) => (text: string) => {
      this.write(by, level, text);
      own?.[level](text);
    };
    return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
  }
}

/** Example: `12.345 s  a  info  joined the cluster, live members: 3`. */
export function lineText({ atMs, by, level, text }: LogLine): string {
  return `${secondsText(atMs, 3)}  ${by}  ${level}  ${text}`;
}
