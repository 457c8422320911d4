/** Takes the copies that the map has chosen through a write of the ledger, and to the callers. */
import type { Copy, CopyNews, CopyObstacle, CopyRecord, Route } from '../../kit/copy-record.ts';

export class RecordedCopies implements CopyRecord {
  readonly term: number;
  readonly callers: CopyRecord['callers'];
  recorded: readonly Copy[] | undefined;
  wanted: readonly Copy[] | undefined;
  obstacle: CopyObstacle | undefined;
  isBusy = false;
  readonly #voters: (() => readonly Route[]) | undefined;
  #written: readonly Copy[] | undefined;
  #news: CopyNews | undefined;

  constructor(
    term: number,
    copies: readonly Copy[] | undefined,
    callers: CopyRecord['callers'],
    voters: (() => readonly Route[]) | undefined,
  ) {
    this.term = term;
    this.callers = callers;
    this.recorded = this.wanted = copies;
    this.#voters = voters;
  }

  get voters(): readonly Route[] {
    return this.#voters?.() ?? [];
  }

  /** The same object until something changes. */
  get news(): CopyNews {
    const [news, { obstacle, recorded }] = [this.#news, this];
    const isSame = news !== undefined && news.recorded === recorded && news.obstacle === obstacle;
    return isSame ? news : (this.#news = { recorded, obstacle });
  }

  beginWrite(): readonly Copy[] | undefined {
    return (this.#written = this.wanted);
  }

  confirmWrite(): void {
    this.recorded = this.#written;
  }
}
