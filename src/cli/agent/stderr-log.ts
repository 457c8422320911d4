import { LOG_LEVELS, type LOG_FORMATS } from '../../agent/options/log-levels.ts';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import type { LogMethod } from '../../core/logger.ts';
import { printable } from '../../core/printable.ts';
import { withFlagNames } from '../flag-names.ts';
import { jsonText } from '../output.ts';
import { LineWriter } from './line-writer.ts';
import { LogWaves, type LoggedAgent } from './log-waves.ts';

export type LogLevel = (typeof LOG_LEVELS)[number];
export type LogFormat = (typeof LOG_FORMATS)[number];

/** Log of an agent on standard error. */
export class StderrLog implements Logger {
  /** Least important level that is written. Can change at any time, like the format. */
  level: LogLevel;
  format: LogFormat;
  readonly #writer = new LineWriter(process.stderr, (count) =>
    this.#lineOf('warn', `${count} lines lost`),
  );
  readonly #waves = new LogWaves((level, text) => this.#write(level, text));

  constructor(level: LogLevel, format: LogFormat = 'text') {
    this.level = level;
    this.format = format;
  }

  /** Returns the names of the options that differ. */
  copySettings({ format, level }: StderrLog): string[] {
    const changed = [
      ...(level === this.level ? [] : ['log']),
      ...(format === this.format ? [] : ['logFormat']),
    ];
    Object.assign(this, { format, level });
    return changed;
  }

  /** Lets the summaries in a text log name a cause. */
  attach(agent: LoggedAgent): void {
    this.#waves.agent = agent;
  }

  debug(text: string): void {
    this.#write('debug', text);
  }

  info(text: string): void {
    this.#write('info', text);
  }

  warn(text: string): void {
    this.#write('warn', text);
  }

  error(text: string): void {
    this.#write('error', text);
  }

  logEvent(level: LogMethod, text: string, event: ClusterEvent): void {
    if (event.type === 'closed') this.#waves.close();
    if (!this.#isEnabled(level)) return;
    const keepsAll = this.format === 'json' || this.level === 'debug';
    if (keepsAll || this.#waves.admit(level, event)) this.#write(level, text, eventFields(event));
  }

  /** Writes the result of an operator's request, at any level except `silent`. */
  result(level: LogLevel, text: string): void {
    if (this.level !== 'silent') this.#writer.write(this.#lineOf(level, text));
  }

  /** Writes the error that ends the process, at any level. */
  fatal(text: string, code: string | undefined): void {
    this.#writer.write(this.#lineOf('error', text, { code }));
  }

  #write(level: LogLevel, text: string, fields: object = {}): void {
    if (this.#isEnabled(level)) this.#writer.write(this.#lineOf(level, text, fields));
  }

  #isEnabled(level: LogLevel): boolean {
    return LOG_LEVELS.indexOf(level) >= LOG_LEVELS.indexOf(this.level);
  }

  #lineOf(level: LogLevel, text: string, fields: object = {}): string {
    const time = new Date().toISOString();
    const message = withFlagNames(text);
    return this.format === 'json'
      ? `${jsonText({ time, level, message, ...fields })}\n`
      : `${time} ${level} ${printable(message)}\n`;
  }
}

/** Details of an event. The values of keys can be large or secret, so they are left out. */
function eventFields(event: ClusterEvent): object {
  const details = Object.entries(event)
    .filter(([key]) => !OMITTED.has(key))
    .map(([key, value]) => [key, typeof value === 'number' ? Math.round(value) : value] as const);
  const { name: member, address } = 'member' in event ? event.member : {};
  return { event: event.type, member, address, ...Object.fromEntries(details) };
}

const OMITTED: ReadonlySet<string> = new Set([
  'type',
  'member',
  'before',
  'value',
  'path',
  'error',
]);
