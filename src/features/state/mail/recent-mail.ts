/** The last entries of each writer that nobody has gossiped, because all members got mail. */
import { STALL_MS } from '../../channel/way.ts';
import { BoundedMap, type NodeId } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { EntryRow } from '../table/entry-table.ts';

export class RecentMail {
  readonly #byWriter = new BoundedMap<NodeId, Mailed>(WRITERS_MAX);

  add(writer: NodeId, row: EntryRow, now: number): void {
    let mailed = this.#byWriter.get(writer);
    if (mailed === undefined) this.#byWriter.set(writer, (mailed = { rows: new Fifo(), atMs: 0 }));
    mailed.atMs = now;
    mailed.rows.push(row);
    if (mailed.rows.length > RECENT_ROWS_MAX) mailed.rows.shift();
  }

  /** Forgets a writer. Returns the rows that may not have reached all members. */
  take(writer: NodeId, now: number): EntryRow[] {
    const mailed = this.#byWriter.get(writer);
    this.#byWriter.delete(writer);
    if (mailed === undefined || now > mailed.atMs + DETECTION_MS) return [];
    const rows = mailed.rows.clear();
    return rows.filter(({ change, writtenMs }) => change > 0 && writtenMs >= mailed.atMs - LAG_MS);
  }
}

interface Mailed {
  readonly rows: Fifo<EntryRow>;
  /** Time of the last one. */
  atMs: number;
}

/** Gossip carries this many rows in a second. Anti-entropy brings the earlier ones. */
export const RECENT_ROWS_MAX = 256;
/** Twice the members of a cluster with mail. */
const WRITERS_MAX = 64;
/** The last mail of a writer counts this long. Each preset suspects a crashed writer sooner. */
export const DETECTION_MS = 30_000;
/** Writes this long before the last mail count too. A channel notices a silent receiver sooner. */
const LAG_MS = 2.5 * STALL_MS;
