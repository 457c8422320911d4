/**
 * Checks that a newcomer starts in the present. A listener without `replay` gets no event from
 * before the start of its process. It gets each event from after its join once, or a gap.
 */
import type { TopicNotice } from '../../../features/topics/api/topic-notice.ts';
import type { AppProcess, Observed } from './app-process.ts';

interface Published {
  readonly by: AppProcess;
  readonly atMs: number;
  readonly seq: number;
  /** Processes that had joined before, and have neither the event nor a gap. */
  readonly awaited: Set<AppProcess>;
  /** Processes that have the event or a gap. */
  readonly informed: Set<AppProcess>;
}

export class EventChecker {
  readonly #observed: Observed;
  /** Events by publisher. An event has the index `seq` − 1. */
  readonly #events = new Map<string, Published[]>();
  /** Publishers whose `leave()` has reported no undelivered event. */
  readonly #handedOver = new Set<AppProcess>();

  constructor(observed: Observed) {
    this.#observed = observed;
  }

  get isComplete(): boolean {
    return this.#owed().next().done === true;
  }

  /** Call it before `publish`, because the publisher gets its own event at once. */
  notePublish(by: AppProcess): void {
    const events = this.#events.get(by.name) ?? [];
    this.#events.set(by.name, events);
    const awaited = new Set(this.#observed.processes.filter(({ cluster }) => cluster));
    const atMs = this.#observed.now();
    events.push({ by, atMs, seq: events.length + 1, awaited, informed: new Set() });
  }

  noteHandOver(by: AppProcess): void {
    this.#handedOver.add(by);
  }

  handleNotice(at: AppProcess, notice: TopicNotice<unknown>): void {
    const events = this.#eventsOf(notice);
    const [from, to] = notice.type === 'gap' ? [notice.from, notice.to] : [notice.seq, notice.seq];
    if (notice.type === 'gap') this.#observed.mark('gap');
    for (const event of events.slice(from - 1, to)) {
      if (notice.type === 'event' && event.atMs < at.startMs) {
        const text = `${textOf(event)} arrived as new after startup at ${at.startMs} ms`;
        this.#observed.report('old-event', at, text);
      }
      if (event.informed.has(at)) {
        this.#observed.report('event-order', at, `${textOf(event)} was reported twice`);
      }
      event.informed.add(at);
      event.awaited.delete(at);
    }
    const skipped = events.slice(0, from - 1).find(({ awaited }) => awaited.has(at));
    if (skipped === undefined) return;
    this.#observed.report('event-order', at, `${textOf(skipped)} was skipped without a gap notice`);
  }

  /** Call it when the cluster has been calm for long. */
  checkEnd(): void {
    for (const [event, at] of this.#owed()) {
      this.#observed.report('lost-event', at, `neither ${textOf(event)} nor a gap notice arrived`);
    }
  }

  /** Events that a running process lacks, although another has them or they were handed on. */
  *#owed(): Generator<readonly [Published, AppProcess]> {
    for (const event of [...this.#events.values()].flat()) {
      const isKnown = [...event.informed].some(({ runs }) => runs);
      if (!isKnown && !this.#wasHandedOn(event)) continue;
      for (const one of event.awaited) if (one.runs) yield [event, one];
    }
  }

  /** A kill or a partition can end an event with all that know of it. Then no gap is possible. */
  #wasHandedOn({ by, atMs, informed }: Published): boolean {
    const endMs = Math.max(...Array.from(informed, ({ exitMs = Infinity }) => exitMs));
    return this.#handedOver.has(by) && !this.#observed.wasBroken(atMs, endMs);
  }

  /** A gap may lack the name of the publisher. */
  #eventsOf({ nodeId }: TopicNotice<unknown>): readonly Published[] {
    const origin = this.#observed.processes.find(({ cluster }) => cluster?.self.nodeId === nodeId);
    return this.#events.get(origin?.name ?? '') ?? [];
  }
}

function textOf({ by, seq, atMs }: Published): string {
  return `event ${seq} from ${by.name} (published at ${Math.round(atMs)} ms)`;
}
