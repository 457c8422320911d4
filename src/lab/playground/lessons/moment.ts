import type { LogEntry } from '../event-log.ts';
import type { Words } from './answers.ts';

/** A time at which a lesson stops, and its sentence. */
export interface Moment extends Words {
  readonly atMs: number;
  /** The node that the sentence is about. */
  readonly node?: number | undefined;
}

/** Rounds up, because tables show an event from the next whole millisecond on. */
export function at(time: number | Pick<LogEntry, 'atMs' | 'node'>, en: string, zh: string): Moment {
  if (typeof time === 'number') return { atMs: Math.ceil(time), en, zh };
  return { atMs: Math.ceil(time.atMs), node: Number(time.node.slice(1)), en, zh };
}
