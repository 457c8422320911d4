import { contentKey } from '../entries/content.ts';
import type { ContentReference } from '../../../core/index.ts';
import type { EntryRow } from '../table/entry-table.ts';

/** Rows that still wait for their newest value. */
export class PendingRows {
  readonly #references = new Map<EntryRow, ContentReference>();
  readonly #rowsByContent = new Map<string, Set<EntryRow>>();

  add(row: EntryRow, reference: ContentReference): void {
    this.#references.set(row, reference);
    const key = contentKey(reference);
    const rows = this.#rowsByContent.get(key) ?? new Set();
    this.#rowsByContent.set(key, rows.add(row));
  }

  /** Returns false if the row was not pending. */
  delete(row: EntryRow): boolean {
    const reference = this.#references.get(row);
    if (reference === undefined) return false;
    const key = contentKey(reference);
    const rows = this.#rowsByContent.get(key);
    rows?.delete(row);
    if (rows?.size === 0) this.#rowsByContent.delete(key);
    return this.#references.delete(row);
  }

  waitingFor(reference: ContentReference): readonly EntryRow[] {
    return [...(this.#rowsByContent.get(contentKey(reference)) ?? [])];
  }

  all(): readonly EntryRow[] {
    return [...this.#references.keys()];
  }
}
