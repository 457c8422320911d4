/**
 * Lets the deleted keys of a departed member shrink to one mark.
 *
 * A mark lists the versions of its owner's writes that still had a value. All other versions before
 * it are obsolete for good. Only the owner knows that, so it writes the mark: when it leaves, and
 * from time to time in case it crashes. Once it has departed, the others drop its obsolete entries.
 * A member that missed the deletions does the same when it gets the mark.
 *
 * A mark is text in the reserved keys of tombstones. So it takes no room from values, is not
 * restored after a restart, and outlasts the tombstones that it replaces. Those are dropped only
 * while each live member has a mark of its own, if need be an empty one. Members running 0.9 wait
 * for that too, and would send dropped tombstones again in each sync.
 *
 * | part | text                                                                                  |
 * | ---- | ------------------------------------------------------------------------------------- |
 * | key  | `\0mark`, version of the first key, number of keys, index, a piece of the runs        |
 * | runs | numbers of obsolete and of current versions in turn, from version 1 on, in base 36    |
 */
import { coverageMark, type NodeId } from '../../../core/index.ts';
import { partitionPoint } from '../../../core/partition-point.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Entry, StateEntry } from '../entries/entry.ts';
import type { EntryRow, EntryTable } from './entry-table.ts';
import type { StateEnv } from '../wire/env.ts';

interface Mark {
  /** The first tombstone of the mark. Both end together, so all nodes have the same marks. */
  readonly row: EntryRow;
  readonly version: number;
  /** Last version of each run. The runs with an even index are obsolete. */
  readonly ends: readonly number[];
}

/** The parts of `StateReplica` that marks need. */
interface Replica {
  readonly table: EntryTable;
  readonly ownNodeId: NodeId;
  readonly version: number;
  readonly departed: { includes(entry: Entry): boolean };
  writeState(env: StateEnv, key: string, value: undefined): void;
  dropRow(env: StateEnv, row: EntryRow): void;
}

export class DeletionMarks {
  readonly #view: FeatureView;
  readonly #replica: Replica;
  readonly #marks = new Map<NodeId, Mark>();
  /** Owners that may have departed with obsolete entries. */
  readonly #unchecked = new Set<NodeId>();
  /** Number of obsolete tombstones of each departed owner that wait for the marks of others. */
  readonly #waiting = new Map<NodeId, number>();

  constructor(view: FeatureView, replica: Replica) {
    this.#view = view;
    this.#replica = replica;
  }

  /** Writes a mark, if that replaces many more tombstones than it takes. */
  write(env: StateEnv): void {
    const { ownNodeId, table, version } = this.#replica;
    const own = table.stateOf(ownNodeId);
    const markedTo = this.#markOf(ownNodeId)?.version ?? 0;
    const added = own?.tombstones.rows.filter((row) => versionOf(row) > markedTo).length ?? 0;
    if (added < TOMBSTONES_PER_KEY_MIN) return;
    const current = [...own!.rows.values()].filter(({ entry }) => entry.value !== undefined);
    const keys = keysOf(version + 1, runsOf(current.map(versionOf), version));
    if (added < keys.length * TOMBSTONES_PER_KEY_MIN) return;
    for (const key of keys) this.#replica.writeState(env, key, undefined);
  }

  /** True for a value that another member has deleted or replaced before its mark. */
  refuses(entry: Entry): boolean {
    if (entry.type === 'map' || entry.value === undefined) return false;
    return entry.owner !== this.#replica.ownNodeId && this.#isObsolete(entry);
  }

  /** Call it for each stored entry. */
  noteStored(entry: Entry): void {
    if (entry.type === 'map' || entry.value !== undefined) return;
    if (entry.key.startsWith(PREFIX)) this.#read(entry);
    if (this.#isObsolete(entry)) this.check(entry.owner);
  }

  /** Lets the next `shrink` look at the state of a member. */
  check(owner: NodeId): void {
    if (this.#marks.has(owner)) this.#unchecked.add(owner);
  }

  /** Drops the obsolete entries of departed members. Call it after new entries and members. */
  shrink(env: StateEnv): void {
    if (this.#unchecked.size + this.#waiting.size === 0) return;
    for (const owner of this.#unchecked) {
      const rows = this.#obsoleteRows(owner);
      const values = rows.filter(({ entry }) => entry.value !== undefined);
      for (const row of values) this.#replica.dropRow(env, row);
      if (rows.length === values.length) this.#waiting.delete(owner);
      else this.#waiting.set(owner, rows.length - values.length);
    }
    this.#unchecked.clear();
    if (this.#waiting.size === 0) return;
    this.#announce(env);
    if (!this.#haveAllMarks) return;
    coverageMark('deletions-shrunk');
    for (const owner of this.#waiting.keys())
      for (const row of this.#obsoleteRows(owner)) this.#replica.dropRow(env, row);
    this.#waiting.clear();
  }

  removeExpired(): void {
    for (const owner of this.#marks.keys()) {
      if (this.#markOf(owner) !== undefined) continue;
      this.#marks.delete(owner);
      this.#waiting.delete(owner);
    }
  }

  /** Writes an empty mark, unless those of all members would take more room than they free. */
  #announce(env: StateEnv): void {
    const { ownNodeId, version } = this.#replica;
    if (this.#markOf(ownNodeId) !== undefined) return;
    const waiting = [...this.#waiting.values()].reduce((sum, count) => sum + count);
    if (waiting <= this.#view.roster.live) return;
    this.#replica.writeState(env, keysOf(version + 1, [0])[0]!, undefined);
  }

  get #haveAllMarks(): boolean {
    for (const { nodeId } of this.#view.liveMembers()) {
      if (this.#markOf(nodeId) === undefined) return false;
    }
    return true;
  }

  #markOf(owner: NodeId): Mark | undefined {
    const mark = this.#marks.get(owner);
    return mark?.row.change === 0 ? undefined : mark;
  }

  #isObsolete({ owner, version }: StateEntry): boolean {
    const ends = this.#markOf(owner)?.ends;
    if (ends === undefined) return false;
    const index = partitionPoint(ends, (end) => end < version);
    return index < ends.length && index % 2 === 0;
  }

  /** None of a live member, whose newer value of a key may be on its way. */
  #obsoleteRows(owner: NodeId): EntryRow[] {
    const { departed, ownNodeId, table } = this.#replica;
    const mark = this.#markOf(owner);
    if (mark === undefined || owner === ownNodeId || !departed.includes(mark.row.entry)) return [];
    return [...table.stateOf(owner)!.rows.values()].filter(({ entry }) => this.#isObsolete(entry));
  }

  /** Takes the mark to which a key belongs, if it is the newest, complete and well-formed. */
  #read({ key, owner }: StateEntry): void {
    const [head, first, count] = HEAD.exec(key) ?? [];
    const version = Number(first);
    if (head === undefined || version <= (this.#markOf(owner)?.version ?? 0)) return;
    const tombstones = this.#replica.table.stateOf(owner)?.tombstones.rows ?? [];
    const rows = tombstones.filter(
      (row) => versionOf(row) >= version && row.entry.key.startsWith(head),
    );
    if (rows.length !== Number(count)) return;
    const ends = endsOf(
      rows.map(({ entry }) => entry.key.slice(entry.key.lastIndexOf(' ') + 1)).join(''),
    );
    if (ends === undefined || ends.at(-1)! >= version) return;
    this.#marks.set(owner, { row: rows[0]!, version, ends });
    this.check(owner);
  }
}

function versionOf({ entry }: EntryRow): number {
  return (entry as StateEntry).version;
}

/** Returns the runs of the versions from 1 to `last`. */
function runsOf(current: number[], last: number): number[] {
  const runs: number[] = [];
  let end = 0;
  for (const version of current.sort((a, b) => a - b)) {
    if (version === end + 1 && end > 0) runs[runs.length - 1]!++;
    else runs.push(version - end - 1, 1);
    end = version;
  }
  return [...runs, last - end];
}

/** Each key has its index, because two pieces can be equal. */
function keysOf(version: number, runs: readonly number[]): string[] {
  const text = runs.map((run) => run.toString(36)).join();
  const length = Math.ceil(text.length / PIECE_LENGTH);
  return Array.from({ length }, (_, i) => {
    const piece = text.slice(i * PIECE_LENGTH, (i + 1) * PIECE_LENGTH);
    return `${PREFIX}${version} ${length} ${i} ${piece}`;
  });
}

function endsOf(text: string): number[] | undefined {
  const runs = text.split(',');
  if (!runs.every((run) => RUN.test(run))) return undefined;
  let end = 0;
  return runs.map((run) => (end += Number.parseInt(run, 36)));
}

const PREFIX = '\0mark ';
const HEAD = /^.mark (\d+) (\d+) /;
const RUN = /^[0-9a-z]{1,10}$/;
/** Leaves 40 of the 256 bytes of a key for the rest. */
const PIECE_LENGTH = 216;
/** Fewer tombstones take under 10 kB, and marks push few of them out of a full list. */
const TOMBSTONES_PER_KEY_MIN = 16;
