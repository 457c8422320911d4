/** Keeps a text log readable when the same thing happens to many members. */
import { countText } from '../../agent/client/status/phrases.ts';
import { WaveTimer } from '../../agent/membership/wave-timer.ts';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import type { LogMethod } from '../../core/logger.ts';
import type { Member } from '../../membership/api/member.ts';

export interface LoggedAgent {
  readonly cluster: { readonly name: string; readonly members: Iterable<Member> };
  summary(): string;
}

/** Events with one type and level that follow each other closely. */
interface Wave {
  readonly type: ClusterEvent['type'];
  readonly level: LogMethod;
  readonly timer: WaveTimer;
  /** The first few members whose lines were omitted. */
  readonly names: Set<string>;
  count: number;
}

/** Admits the first lines of each wave of member events, and sums up the rest at its end. */
export class LogWaves {
  /** Undefined while the agent joins. */
  agent: LoggedAgent | undefined;
  readonly #write: (level: LogMethod, text: string) => void;
  readonly #waves = new Map<string, Wave>();

  constructor(write: (level: LogMethod, text: string) => void) {
    this.#write = write;
  }

  /** Returns false if the event's line is left to a summary. */
  admit(level: LogMethod, event: ClusterEvent): boolean {
    if (!('member' in event) || event.member.name === this.agent?.cluster.name) return true;
    const wave = this.#waveOf(level, event.type);
    wave.timer.handleEvent(event.type);
    if (++wave.count <= linesMax(level)) return true;
    if (wave.names.size < NAMES_MAX) wave.names.add(event.member.name);
    return false;
  }

  /** Ends all waves. The node has stopped, so it can no longer name a cause. */
  close(): void {
    this.agent = undefined;
    for (const key of this.#waves.keys()) this.#end(key);
  }

  #waveOf(level: LogMethod, type: Wave['type']): Wave {
    const key = `${level} ${type}`;
    if (!this.#waves.has(key)) {
      const liveMembers = (): Member[] => [...(this.agent?.cluster.members ?? [])];
      const timer = new WaveTimer(liveMembers, () => this.#end(key));
      this.#waves.set(key, { type, level, timer, names: new Set(), count: 0 });
    }
    return this.#waves.get(key)!;
  }

  #end(key: string): void {
    const { count, level, names, timer, type } = this.#waves.get(key)!;
    this.#waves.delete(key);
    timer.cancel();
    const omitted = count - linesMax(level);
    if (omitted <= 0) return;
    const list = [...names, ...(omitted > names.size ? ['…'] : [])].join(', ');
    const noun = omitted === 1 ? 'event' : 'events';
    const text = `${countText(omitted)} more ${type} ${noun} not shown: ${list}`;
    const summary = SUMMARIZED.has(type) ? this.agent?.summary() : undefined;
    this.#write(level, summary === undefined ? text : `${summary} (${text})`);
  }
}

/** Enough to log a small cluster in full. Someone who chose `info` wants more detail. */
function linesMax(level: LogMethod): number {
  return level === 'info' ? 10 : 5;
}

/** Waves that the cluster's status explains. */
const SUMMARIZED: ReadonlySet<string> = new Set([
  'member-failed',
  'member-unsound',
  'member-rejoined',
]);
/** Keeps the summary on one line. */
const NAMES_MAX = 3;
