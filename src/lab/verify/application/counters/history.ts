/**
 * The turns and writes of one run, and which processes have them.
 *
 * Each write stores a count that is higher than all before it, so a read shows which one it found.
 */
import type { Lease } from '../../../../features/locks/api/lock-queue.ts';
import { codeOf, type Counter } from './counter.ts';

/** One run of a function under a lock, singleton or job, or a plain write outside them. */
export interface Turn {
  readonly holder: Counter;
  readonly kind: 'lock' | 'acquire' | 'singleton' | 'job' | 'plain';
  readonly names: readonly string[];
  readonly lease: Lease | undefined;
  /** The step at which it began. */
  readonly step: number;
  /** What it has found under each key that it has read. */
  readonly reads: Map<string, Write | undefined>;
  readonly writes: Write[];
}

export interface WriteKind {
  /** A prompt write resolves at once, so it never tells whether it has failed. */
  readonly wait: 'awaited' | 'unawaited' | 'prompt';
  readonly isDeletion: boolean;
  readonly isDurable: boolean;
}

export interface Write extends WriteKind {
  readonly turn: Turn;
  readonly key: string;
  /** The step at which it was made. */
  readonly count: number;
  readonly atMs: number;
  isRejected: boolean;
  /** The step from which later holders must see it. */
  confirmedStep: number;
  /** The members that had it at its confirmation, or when the last of those ended. */
  keepers: readonly Counter[];
}

export class History {
  /** In the order of their steps. */
  readonly turns: Turn[] = [];
  /** By key, in order. */
  readonly writes = new Map<string, Write[]>();
  readonly #counters: readonly Counter[];
  /** Orders all that happens, even within one instant. */
  #step = 0;

  constructor(counters: readonly Counter[]) {
    this.#counters = counters;
  }

  begin(holder: Counter, kind: Turn['kind'], names: readonly string[], lease?: Lease): Turn {
    const turn = { holder, kind, names, lease, step: ++this.#step, reads: new Map(), writes: [] };
    // A process that was frozen after its grant can begin when its time is already over.
    if (lease?.remainingMs !== 0) this.turns.push(turn);
    return turn;
  }

  add(turn: Turn, key: string, kind: WriteKind, atMs: number): Write {
    const open = { isRejected: false, confirmedStep: Infinity, keepers: [] };
    const write = { ...kind, ...open, turn, key, count: ++this.#step, atMs };
    turn.writes.push(write);
    this.writes.getOrInsert(key, []).push(write);
    return write;
  }

  confirm(write: Write): void {
    write.confirmedStep = ++this.#step;
    write.keepers = this.keepersOf(write);
  }

  /** The turns that have got one of this turn's locks after it. */
  successorsOf(turn: Turn): Turn[] {
    if (turn.lease === undefined) return [];
    const isRival = (one: Turn): boolean =>
      one !== turn && one.names.some((name) => turn.names.includes(name));
    // A turn that began late may have done so before or after the next one.
    const [isLate, { token }] = [!this.turns.includes(turn), turn.lease];
    const isLater = (one: Turn): boolean =>
      isLate ? (one.lease?.token ?? Infinity) > token : one.step > turn.step;
    return this.turns.filter((one) => isRival(one) && isLater(one));
  }

  /** Returns the write that a process reads. A missing key stands for the last deletion. */
  read({ cluster }: Counter, key: string): Write | undefined {
    const value = cluster!.map.get<string>(key);
    const count = value === undefined ? undefined : Number.parseInt(value, 10);
    const isRead = (one: Write) => (count === undefined ? one.isDeletion : one.count === count);
    return this.writes.get(key)?.findLast(isRead);
  }

  /** Whether a process has the write, or one that may replace it. Undefined if it can't be read. */
  has(reader: Counter, write: Write): boolean | undefined {
    if (!reader.runs || reader.cluster === undefined) return undefined;
    try {
      const found = this.read(reader, write.key);
      return found !== undefined && (found.count >= write.count || isUnordered(found, write));
    } catch (error) {
      if (codeOf(error) === 'MAP_UNAVAILABLE') return undefined;
      throw error;
    }
  }

  keepersOf(write: Write): Counter[] {
    return this.#counters.filter((one) => !one.isGuest && this.has(one, write) === true);
  }
}

/** The name of the lock that guards a key. */
export function lockOf(key: string): string {
  return key.slice(0, key.indexOf('/'));
}

/** Jobs have no lease, so a write that the second job didn't have to see may win over its own. */
export function isUnordered(first: Write, { turn }: Write): boolean {
  const isForeign = first.turn.holder !== turn.holder;
  return turn.kind === 'job' && isForeign && first.confirmedStep > turn.step;
}
