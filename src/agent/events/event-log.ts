import { randomBytes } from 'node:crypto';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import type { EventStream } from '../../features/kit/event-stream.ts';
import type { AgentEvent } from '../client/messages.ts';
import { encodeChange } from '../control/control-content.ts';

/** Returns the first event of a stream. */
export type TakeSnapshot = (missed: number | null) => Extract<AgentEvent, { type: 'snapshot' }>;

export interface EventLogOptions {
  readonly cluster: Pick<Cluster, 'events'>;
  /** True to include changes of the state and the map. */
  readonly hasData: boolean;
  /** Limits of the memory. */
  readonly eventsMax?: number;
  readonly bytesMax?: number;
}

/**
 * Latest events of the cluster, each encoded once for all streams.
 *
 * Each stream reads at its own speed. If the log has dropped events that a stream still needs, the
 * stream gets a new snapshot instead.
 */
export class EventLog {
  /** True if a client can have an id of this log. */
  wasRead = false;
  /** Distinguishes this log from earlier ones, and from those of other agents. */
  readonly #id = randomBytes(6).toString('base64url');
  readonly #options: Required<EventLogOptions>;
  readonly #source: EventStream<ClusterEvent>;
  #frames: string[] = [];
  #bytes = 0;
  /** Number of the next event. */
  #next = 1;
  #isEnded = false;
  readonly #waiting = new Set<() => void>();
  #wakeUp: NodeJS.Timeout | undefined;
  #wokenMs = -Infinity;

  constructor(options: EventLogOptions) {
    this.#options = { eventsMax: EVENTS_MAX, bytesMax: BYTES_MAX, ...options };
    this.#source = options.cluster.events();
    void this.#record();
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Stops recording, and ends all streams. */
  close(): void {
    void this.#source.return();
  }

  /**
   * Returns the events after `lastId` in the format of server-sent events, until the node leaves or
   * `signal` is aborted. A text has one or more events. Without `lastId`, a snapshot comes first.
   */
  async *read(
    lastId: string | undefined,
    takeSnapshot: TakeSnapshot,
    signal: AbortSignal,
  ): AsyncGenerator<string, void> {
    this.wasRead = true;
    let position = this.#positionAfter(lastId);
    if (position === undefined) {
      position = this.#next;
      yield this.#snapshotFrame(takeSnapshot, lastId === undefined ? 0 : null);
    }
    while (!signal.aborted) {
      const oldest = this.#next - this.#frames.length;
      if (position < oldest) {
        const missed = this.#next - position;
        position = this.#next;
        yield this.#snapshotFrame(takeSnapshot, missed);
      } else if (position < this.#next) {
        const frames = this.#frames.slice(position - oldest, position - oldest + BATCH_MAX);
        position += frames.length;
        yield frames.join('');
      } else if (this.#isEnded) {
        return;
      } else {
        await this.#nextEvent(signal);
      }
    }
  }

  /** Undefined if the id is not from this log. */
  #positionAfter(lastId: string | undefined): number | undefined {
    const [log, number = ''] = lastId?.split('.') ?? [];
    const position = /^[0-9]{1,15}$/.test(number) ? Number(number) + 1 : Infinity;
    return log === this.#id && position <= this.#next ? position : undefined;
  }

  #snapshotFrame(takeSnapshot: TakeSnapshot, missed: number | null): string {
    return eventFrame(takeSnapshot(missed), `${this.#id}.${this.#next - 1}`);
  }

  async #nextEvent(signal: AbortSignal): Promise<void> {
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        this.#waiting.delete(wake);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      this.#waiting.add(wake);
      signal.addEventListener('abort', wake);
    });
  }

  async #record(): Promise<void> {
    for await (const event of this.#source) {
      if (event.type !== 'state-changed' && event.type !== 'map-changed') this.#add(event);
      else if (this.#options.hasData) this.#add(encodeChange(event));
    }
    this.#isEnded = true;
    this.#wakeReaders();
  }

  #add(event: { readonly type: string }): void {
    const frame = eventFrame(event, `${this.#id}.${this.#next}`);
    this.#frames.push(frame);
    this.#bytes += frame.length;
    this.#next++;
    const { bytesMax, eventsMax } = this.#options;
    while (this.#frames.length > eventsMax || (this.#bytes > bytesMax && this.#frames.length > 1)) {
      this.#bytes -= this.#frames.shift()?.length ?? 0;
    }
    this.#wakeReaders();
  }

  /** Wakes them at once, but not often: each write to each stream costs more than an event. */
  #wakeReaders(): void {
    if (this.#wakeUp !== undefined) return;
    const waitMs = Math.max(0, this.#wokenMs + WRITE_INTERVAL_MS - performance.now());
    this.#wakeUp = setTimeout(() => {
      this.#wakeUp = undefined;
      this.#wokenMs = performance.now();
      for (const wake of this.#waiting) wake();
    }, waitMs);
  }
}

/** A stream that reconnects after a few minutes in a calm cluster misses nothing. */
const EVENTS_MAX = 4096;
const BYTES_MAX = 8 * 2 ** 20;
/** Not visible to people. 100 streams then take a tenth of a core at most. */
const WRITE_INTERVAL_MS = 50;
/** Events that a stream gets at once. */
const BATCH_MAX = 256;

/** Returns an event in the format of server-sent events. Its name is its `type`. */
export function eventFrame(event: { readonly type: string }, id?: string): string {
  const idLine = id === undefined ? '' : `id: ${id}\n`;
  return `event: ${event.type}\ndata: ${JSON.stringify(event, errorsAsText)}\n${idLine}\n`;
}

/** JSON would write an Error as `{}`. */
function errorsAsText(_key: string, value: unknown): unknown {
  return value instanceof Error ? value.message : value;
}
