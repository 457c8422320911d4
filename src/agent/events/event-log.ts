import { randomBytes } from 'node:crypto';
import { Fifo } from '../../core/limits/fifo.ts';
import type { Overflow } from '../../features/kit/event-stream.ts';
import { SMALL_BYTES } from '../transfers/memory-budget.ts';
import { chunksOf, type Chunks } from '../transfers/body-writer.ts';
import { eventFrame, type EventSource, type Notice, type Notices } from './event-source.ts';

/** Several logs can have the same event. */
interface Frame {
  readonly text: string | Chunks;
  logs: number;
}

export interface Reader {
  /** Number of the next event that it needs. Undefined while it waits for a snapshot. */
  readonly position: number | undefined;
  /** Called if there's an event for it, or the log has ended. */
  wake(): void;
  handleDrop(frame: Chunks): void;
}

/** The latest events of one source, each encoded once. Each stream reads at its own speed. */
export class EventLog {
  /** Distinguishes this log from others, also from those of other agents. */
  readonly id = randomBytes(6).toString('base64url');
  readonly source: EventSource;
  readonly readers = new Set<Reader>();
  /** True if a client can have an id of this log. */
  wasRead = false;
  isEnded = false;
  bytes = 0;
  /** Number of the next event. */
  next = 1;
  readonly #events: Notices;
  readonly #frames = new Fifo<Frame>();
  readonly #onChange: (addedBytes: number) => void;
  #isWaking = false;
  #wokenMs = -Infinity;

  /** @throws HearsayError with which the source refuses to open */
  constructor(source: EventSource, onChange: (addedBytes: number) => void) {
    this.source = source;
    this.#onChange = onChange;
    this.#events = source.open();
    void this.#record();
  }

  /** Number of the oldest event that it has. */
  get first(): number {
    return this.next - this.#frames.length;
  }

  /** True if no reader still needs the oldest event. */
  get hasSpare(): boolean {
    return this.readers.values().every(({ position = Infinity }) => position > this.first);
  }

  frameAt(position: number): Frame['text'] | undefined {
    return this.#frames.at(position - this.first)?.text;
  }

  /** Undefined if the id is not from this log. */
  positionAfter(lastId: string): number | undefined {
    const [log, number = ''] = lastId.split('.');
    const position = /^[0-9]{1,15}$/.test(number) ? Number(number) + 1 : Infinity;
    return log === this.id && position <= this.next ? position : undefined;
  }

  dropOldest(): void {
    const frame = this.#frames.shift()!;
    const { text } = frame;
    this.#count(frame, -1);
    if (typeof text !== 'string') for (const reader of this.readers) reader.handleDrop(text);
  }

  /** Stops recording, and frees the memory. */
  close(): void {
    void this.#events.return();
    this.#dropAll();
  }

  async #record(): Promise<void> {
    // `for await` would keep the last event alive, with a value that may be replaced since.
    const events = this.#events[Symbol.asyncIterator]();
    while (!this.isEnded) await events.next().then(this.#add);
  }

  readonly #add = (result: IteratorResult<Notice>): void => {
    if (result.done === true) this.isEnded = true;
    else if (isOverflow(result.value)) {
      this.#dropAll();
      this.next += result.value.dropped;
    } else if (this.source.includes?.(result.value) !== false) {
      const frame = frames.getOrInsertComputed(result.value, frameOf);
      this.#frames.push(frame);
      this.next++;
      this.#count(frame, 1);
    } else return;
    this.#wakeSoon();
  };

  #dropAll(): void {
    while (this.#frames.length > 0) this.dropOldest();
  }

  #count(frame: Frame, by: 1 | -1): void {
    const addedBytes = by * (frame.text.length + FRAME_BYTES);
    this.bytes += addedBytes;
    frame.logs += by;
    if (frame.logs === (by > 0 ? 1 : 0)) this.#onChange(addedBytes);
  }

  /** Many streams are woken less often: each write to each of them costs more than an event. */
  #wakeSoon(): void {
    if (this.#isWaking) return;
    this.#isWaking = true;
    const pauseMs = Math.min(this.readers.size * PAUSE_MS_PER_READER, PAUSE_MS_MAX);
    const waitMs = this.#wokenMs + pauseMs - performance.now();
    if (waitMs >= 1) setTimeout(this.#wake, waitMs);
    else setImmediate(this.#wake);
  }

  readonly #wake = (): void => {
    this.#isWaking = false;
    this.#wokenMs = performance.now();
    let needed = this.next;
    for (const reader of this.readers) {
      needed = Math.min(needed, reader.position ?? needed);
      reader.wake();
    }
    while (this.first < needed && (this.#frames.length > KEPT_MAX || this.bytes > KEPT_BYTES_MAX))
      this.dropOldest();
  };
}

function frameOf(notice: Notice): Frame {
  const text = eventFrame(notice);
  const isLarge = typeof text === 'string' && text.length > SMALL_BYTES;
  return { text: isLarge ? chunksOf(text) : text, logs: 0 };
}

function isOverflow(notice: Notice): notice is Overflow {
  return notice.type === 'overflow';
}

const frames = new WeakMap<Notice, Frame>();
/** The memory of a frame beside its text. */
const FRAME_BYTES = 100;
/** The events that all streams have read. In a calm cluster, they cover a few minutes. */
const KEPT_MAX = 4096;
const KEPT_BYTES_MAX = 8 * 2 ** 20;
/** 100 streams then take a tenth of a core at most, and people don't notice. */
const PAUSE_MS_PER_READER = 0.5;
const PAUSE_MS_MAX = 50;
