import type { LogEntry } from '../event-log.ts';
import type { LinkedRun } from '../link.ts';
import type { MemberRow } from '../member-tables.ts';
import type { Packet } from '../packet-log.ts';
import type { Field, Row } from '../packet-words.ts';
import type { Recording } from '../recording.ts';
import { advanceToEnd } from '../run-end.ts';
import { PlaygroundRun } from '../run.ts';

/** The time of something that does not happen in a run. */
export const NEVER = Infinity;

/** Finds out when things happen in a run. It simulates only as far as the questions need. */
export class RunSearch {
  readonly run: PlaygroundRun;
  readonly recording: Recording;

  constructor({ clicks, settings }: Pick<LinkedRun, 'clicks' | 'settings'>) {
    this.run = new PlaygroundRun(settings, clicks);
    this.recording = this.run.record();
  }

  /** Returns the first whole millisecond at which a condition holds, or `NEVER`. */
  when(holds: (ms: number) => boolean, fromMs = 0): number {
    for (let ms = Math.ceil(fromMs); this.reach(ms); ms++) if (holds(ms)) return ms;
    return NEVER;
  }

  /** Simulates beyond a time. Returns false if the run ends before it. */
  reach(ms: number): boolean {
    while (this.run.elapsedMs <= ms && advanceToEnd(this.run, Infinity));
    return ms <= this.run.elapsedMs;
  }

  /** Returns the first matching entry of the log, or an empty one at `NEVER`. */
  entry(type: LogEntry['type'], matches = (_: LogEntry) => true): LogEntry {
    do {
      const found = this.recording.events!.entries.find((one) => one.type === type && matches(one));
      if (found !== undefined) return found;
    } while (advanceToEnd(this.run, Infinity));
    return { atMs: NEVER, type, node: '', about: '', isOwn: false, from: undefined };
  }

  /** Returns the first matching packet that is sent from a time on. */
  packet(kind: string, fromMs: number, matches: (packet: Packet) => boolean): Packet | undefined {
    const flying = (ms: number): Packet | undefined =>
      this.recording
        .packets!.at(ms)
        .find((one) => one.kind === kind && one.sentMs >= fromMs && matches(one));
    return flying(this.when((ms) => flying(ms) !== undefined, fromMs));
  }

  /** Returns one reading of each of the first nodes. */
  column(field: Field, ms: number): readonly Row[Field][] {
    return this.recording.readings!.at(ms).map((row) => row[field]);
  }

  /** Returns the first time at which all of the first nodes have a reading. */
  whenAll(field: Field, value: Row[Field]): number {
    return this.when((ms) => this.column(field, ms).every((one) => one === value));
  }

  /** Returns what a node lists about a member. */
  row(node: string, member: string, ms: number): MemberRow | undefined {
    return this.recording.tables!.at(ms, Number(node.slice(1))).find(({ name }) => name === member);
  }
}
