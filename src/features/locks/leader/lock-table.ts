/**
 * Who holds each name, and who waits for it. Waiters are served in order.
 *
 * A call with several names gets all of them or none, so it never holds one while it waits. A free
 * name is kept for such a call, or it would starve. But it is kept only while the other names
 * change hands, because one of their holders may itself wait for the free name.
 */
export interface Entry {
  /** Sorted, without repeats. */
  readonly names: readonly string[];
  /** Time of the call, by the leader's clock. */
  readonly sinceMs: number;
  /** Breaks ties, so that all lines have their waiters in one order. */
  readonly order: number;
  state: 'new' | 'waits' | 'holds' | 'ended';
}

export interface Judge<E> {
  /** True while a process that has not reported may hold this name. */
  isBlocked(name: string): boolean;
  isSilent(entry: E, now: number): boolean;
  /** Called when it is the turn of an entry. It must call `hold` or `remove`. */
  handleTurn(entry: E, now: number): void;
}

interface Line<E> {
  /** More than one only if a process reports a lock that it has lost. */
  holders: readonly E[];
  takenMs: number;
  readonly waiters: E[];
}

export class LockTable<E extends Entry> {
  /** Number of names that are held. */
  held = 0;
  /** Number of names in all entries. */
  size = 0;
  readonly #judge: Judge<E>;
  readonly #lines = new Map<string, Line<E>>();
  /** Names whose waiters may be able to go on. */
  readonly #changed = new Set<string>();
  /** Free names that are kept for a call with several. */
  readonly #kept = new Set<string>();
  /** Names that have or had waiters. */
  readonly #wanted = new Set<string>();

  constructor(judge: Judge<E>) {
    this.#judge = judge;
  }

  isHeld(name: string): boolean {
    return this.holdersOf(name).length > 0;
  }

  holdersOf(name: string): readonly E[] {
    return this.#lines.get(name)?.holders ?? [];
  }

  /** Returns the holders from before a time for which a call has waited since the last look. */
  takeWanted(beforeMs: number, now: number): E[] {
    return [...this.#wanted].flatMap((name) => {
      const { holders, takenMs, waiters } = this.#lines.get(name)!;
      if (waiters.length === 0) this.#wanted.delete(name);
      const isSilent = waiters.length > 0 && waiters.every((one) => this.#judge.isSilent(one, now));
      return takenMs < beforeMs && !isSilent ? holders : [];
    });
  }

  /** True if no call holds this name, waits for it or may hold it. */
  isUnused(name: string): boolean {
    return !this.#lines.has(name) && !this.#judge.isBlocked(name);
  }

  waitersOf(name: string): readonly E[] {
    return this.#lines.get(name)?.waiters ?? [];
  }

  enqueue(entry: E): void {
    entry.state = 'waits';
    this.size += entry.names.length;
    for (const name of entry.names) {
      const { waiters } = this.#lineOf(name);
      waiters.splice(waiters.findLastIndex((other) => isBefore(other, entry)) + 1, 0, entry);
      this.#wanted.add(name);
      this.#changed.add(name);
    }
  }

  hold(entry: E, now: number): void {
    if (entry.state === 'new') this.size += entry.names.length;
    for (const name of entry.names) {
      const line = this.#lineOf(name);
      if (entry.state === 'waits') line.waiters.splice(line.waiters.indexOf(entry), 1);
      if (line.holders.length === 0) this.held++;
      line.holders = [...line.holders, entry];
      line.takenMs = now;
    }
    entry.state = 'holds';
  }

  remove(entry: E): void {
    const { state } = entry;
    entry.state = 'ended';
    if (state === 'new' || state === 'ended') return;
    this.size -= entry.names.length;
    for (const name of entry.names) {
      const line = this.#lines.get(name)!;
      if (state === 'waits') line.waiters.splice(line.waiters.indexOf(entry), 1);
      else {
        line.holders = line.holders.filter((holder) => holder !== entry);
        if (line.holders.length === 0) this.held--;
      }
      if (line.waiters.length > 0) this.#changed.add(name);
      else if (line.holders.length === 0) {
        this.#lines.delete(name);
        this.#wanted.delete(name);
      }
    }
  }

  /** Lets the next `serve` look at these names again. By default, at all of them. */
  recheck(names: Iterable<string> = this.#lines.keys()): void {
    for (const name of names) this.#changed.add(name);
  }

  /** Time alone can end the keeping of a name. */
  recheckKept(): void {
    this.recheck(this.#kept);
    this.#kept.clear();
  }

  /** Gives each name that has become free to its first waiter that can take it. */
  serve(now: number): void {
    for (const name of this.#changed) {
      this.#changed.delete(name);
      const next = this.#isFree(name) ? this.#firstOf(name, now) : undefined;
      if (next === undefined) continue;
      const isNext = (other: string): boolean =>
        other === name || (this.#isFree(other) && this.#firstOf(other, now) === next);
      if (next.names.every(isNext)) this.#judge.handleTurn(next, now);
      else this.#kept.add(name);
    }
  }

  #isFree(name: string): boolean {
    return !this.isHeld(name) && !this.#judge.isBlocked(name);
  }

  /** Skips waiters that are silent, or that wait for a name which does not change hands. */
  #firstOf(name: string, now: number): E | undefined {
    const isStuck = (other: string): boolean => {
      const { holders, takenMs } = this.#lines.get(other)!;
      return this.#judge.isBlocked(other) || (holders.length > 0 && now - takenMs >= KEEP_MS);
    };
    return this.waitersOf(name).find(
      (entry) => !this.#judge.isSilent(entry, now) && !entry.names.some(isStuck),
    );
  }

  #lineOf(name: string): Line<E> {
    let line = this.#lines.get(name);
    if (line === undefined)
      this.#lines.set(name, (line = { holders: [], takenMs: 0, waiters: [] }));
    return line;
  }
}

function isBefore(a: Entry, b: Entry): boolean {
  return a.sinceMs < b.sinceMs || (a.sinceMs === b.sinceMs && a.order < b.order);
}

/** Longer than most functions under a lock take, and short for a call that is held up. */
const KEEP_MS = 1000;
