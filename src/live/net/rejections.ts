import { ReportLimit } from '../../core/index.ts';
import type { Counters } from './counters.ts';

const REPORT_INTERVAL_MS = 10_000;

const ENTRIES_MAX = 256;

/** Source of all rejections without an entry of their own. */
const OTHER_SOURCES = 'others';

/** These reasons say that this node is busy, and nothing about a sender. */
const OVERLOAD_REASONS: ReadonlySet<string> = new Set(['unknown', 'connections']);

/** `count`: number of rejections since the last report. */
export type ReportRejections = (
  reason: string,
  source: string,
  count: number,
  detail?: string,
) => void;

/**
 * Counts rejected inputs and reports them at a limited rate, so that invalid packets cannot fill a
 * log. `docs/guide/security.md` explains the reasons.
 *
 * The first rejection with a reason and source is reported at once, later ones at most every ten
 * seconds. If the table is full, new sources share one entry.
 */
export class Rejections {
  readonly #entries = new Map<string, ReportLimit>();
  readonly #counters: Counters;
  readonly #report: ReportRejections;

  constructor(counters: Counters, report: ReportRejections) {
    this.#counters = counters;
    this.#report = report;
  }

  /** Number of entries in the table. */
  get size(): number {
    return this.#entries.size;
  }

  /** @param group sources of the same group share their reports */
  count(reason: string, source: string, now: number, group = source, detail?: string): void {
    const sender = OVERLOAD_REASONS.has(reason) ? OTHER_SOURCES : group;
    const { rejected } = this.#counters;
    rejected[reason] = (rejected[reason] ?? 0) + 1;
    const existing = this.#entries.get(`${reason} ${sender}`);
    if (existing !== undefined) this.#add(existing, reason, source, now, detail);
    else if (this.#entries.size < ENTRIES_MAX || this.#expireEntries(now)) {
      this.#add(this.#create(reason, sender), reason, source, now, detail);
    } else {
      const shared =
        this.#entries.get(`${reason} ${OTHER_SOURCES}`) ?? this.#create(reason, OTHER_SOURCES);
      this.#add(shared, reason, OTHER_SOURCES, now);
    }
  }

  #create(reason: string, source: string): ReportLimit {
    const entry = new ReportLimit(REPORT_INTERVAL_MS);
    this.#entries.set(`${reason} ${source}`, entry);
    return entry;
  }

  #add(entry: ReportLimit, reason: string, source: string, now: number, detail?: string): void {
    const count = entry.add(now);
    if (count > 0) this.#report(reason, source, count, detail);
  }

  /** Deletes old entries. Returns true if the table has room afterwards. */
  #expireEntries(now: number): boolean {
    for (const [key, entry] of this.#entries) {
      if (!entry.isDue(now)) break; // Most later entries are newer.
      this.#entries.delete(key);
    }
    return this.#entries.size < ENTRIES_MAX;
  }
}
