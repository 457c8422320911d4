import type { MemoryBudget } from '../transfers/memory-budget.ts';
import { EventLog } from './event-log.ts';
import type { EventSource } from './event-source.ts';
import { LogReader, type Client } from './log-reader.ts';

/**
 * Records events while there are streams, and for some minutes longer, so that they can resume.
 * The logs use the room that the budget has free.
 */
export class EventLogs {
  readonly #budget: MemoryBudget;
  readonly #logs = new Set<EventLog>();
  /** The logs without readers, oldest first. */
  readonly #unread = new Map<EventLog, NodeJS.Timeout>();
  #bytes = 0;

  constructor(budget: MemoryBudget) {
    this.#budget = budget;
    budget.onShrink = () => this.#trim();
  }

  /**
   * The caller must close the reader.
   *
   * @throws HearsayError with which the source refuses to open
   */
  open(source: EventSource, client: Client): LogReader {
    const fits = ({ id, isEnded, source: { key } }: EventLog): boolean =>
      key === source.key && !isEnded && (!source.isPrivate || id === client.lastId?.split('.')[0]);
    const log = this.#logs.values().find(fits) ?? this.#add(source);
    clearTimeout(this.#unread.get(log));
    this.#unread.delete(log);
    const onClose = (): void => this.#handleClose(log);
    return new LogReader({ ...client, log, budget: this.#budget, onClose });
  }

  #add(source: EventSource): EventLog {
    const log = new EventLog(source, (addedBytes) => {
      this.#bytes += addedBytes;
      if (addedBytes > 0) this.#trim(addedBytes);
    });
    this.#logs.add(log);
    return log;
  }

  #handleClose(log: EventLog): void {
    if (log.readers.size > 0) return;
    if (!log.wasRead) return this.#close(log);
    this.#unread.set(log, setTimeout(() => this.#close(log), KEEP_MS).unref());
    const { isPrivate = false } = log.source;
    const alike = [...this.#unread.keys()].filter(({ source }) => !source.isPrivate === !isPrivate);
    if (alike.length > (isPrivate ? UNREAD_PRIVATE_MAX : UNREAD_MAX)) this.#close(alike[0]!);
  }

  #close(log: EventLog): void {
    clearTimeout(this.#unread.get(log));
    this.#unread.delete(log);
    this.#logs.delete(log);
    log.close();
  }

  /** The largest log gives way, so a busy source costs a quiet one nothing. */
  #trim(newBytes = 0): void {
    const weightOf = ({ bytes, hasSpare }: EventLog): number =>
      bytes * (hasSpare ? SPARE_WEIGHT : 1);
    while (this.#bytes > Math.max(this.#budget.freeBytes, BYTES_MIN, newBytes))
      this.#logs
        .values()
        .reduce((a, b) => (weightOf(b) > weightOf(a) ? b : a))
        .dropOldest();
  }
}

/** Enough for a restart of a proxy or a change of the network. */
const KEEP_MS = 5 * 60_000;
/** As many as there can be streams. */
const UNREAD_MAX = 512;
/** Each costs time for every event of its source. */
const UNREAD_PRIVATE_MAX = 16;
/** An event that a stream still needs is worth that many times one that all have read. */
const SPARE_WEIGHT = 16;
/** Keeps small events flowing while large requests use the whole budget. */
const BYTES_MIN = 4 * 2 ** 20;
