import { runBytes } from './event-codec.ts';
import { packEvents } from '../events/event-pack.ts';
import type { EventRun } from './messages.ts';
import { isLarge, type Origin, type PublishedEvent } from '../events/published-event.ts';

/** Collects the events of one message. */
export class RunList {
  readonly runs: { readonly origin: Origin; events: PublishedEvent[] }[] = [];
  bytes = 0;
  hasLarge = false;

  /** Returns false if the list would exceed this size. */
  add(origin: Origin, event: PublishedEvent, bytesMax = Infinity): boolean {
    const run = this.runs.at(-1);
    const isSameRun = run?.origin === origin && run.events.at(-1)!.last < event.seq;
    const bytes = this.bytes + event.bytes + (isSameRun ? 0 : runBytes(origin));
    if (bytes > bytesMax) return false;
    this.bytes = bytes;
    this.hasLarge ||= isLarge(event);
    if (isSameRun) run.events.push(event);
    else this.runs.push({ origin, events: [event] });
    return true;
  }

  /** The runs for a channel, in which a backlog of single events travels as packs. */
  packed(): readonly EventRun[] {
    for (const run of this.runs)
      if (run.events.length > SINGLES_MAX) run.events = packEvents(run.events);
    return this.runs;
  }
}

/** Fewer events do not repay a copy for each link. */
const SINGLES_MAX = 8;
