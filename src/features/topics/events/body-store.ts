import { PACKED_BYTES_MAX } from './event-pack.ts';
import { makePublishedEvent, type PublishedEvent } from './published-event.ts';
import type { ItemStore } from './publisher-event-log.ts';

/**
 * Keeps the large bodies of the logs in memory that is used again and again.
 *
 * A body stays in a log for long enough to become old, and V8 frees old arrays only with a full
 * collection of the heap. At the full rate that would take a quarter of the time.
 */
export class BodyStore implements ItemStore<PublishedEvent> {
  /** Unused memory, by its size. */
  readonly #spare = new Map<number, ArrayBuffer[]>();
  #spareBytes = 0;

  keep(event: PublishedEvent): PublishedEvent {
    const { length } = event.body;
    // A smaller event becomes part of a pack. One with a key is not dropped in order.
    if (length <= PACKED_BYTES_MAX || event.key !== '') return event;
    const size = Math.ceil(length / STEP_BYTES) * STEP_BYTES;
    const spare = this.#spare.get(size)?.pop();
    if (spare !== undefined) this.#spareBytes -= size;
    const body = new KeptBytes(spare ?? new ArrayBuffer(size), 0, length);
    body.set(event.body);
    return withBody(event, body);
  }

  read(item: PublishedEvent): PublishedEvent {
    return item.body instanceof KeptBytes ? withBody(item, new Uint8Array(item.body)) : item;
  }

  drop(item: PublishedEvent): void {
    if (!(item.body instanceof KeptBytes)) return;
    if (this.#spareBytes >= SPARE_BYTES_MAX) {
      this.#spare.clear(); // These sizes are no longer in demand.
      this.#spareBytes = 0;
    }
    const { buffer } = item.body;
    const list = this.#spare.get(buffer.byteLength) ?? [];
    if (list.push(buffer) === 1) this.#spare.set(buffer.byteLength, list);
    this.#spareBytes += buffer.byteLength;
  }
}

/** Marks a body in the memory of a store. */
class KeptBytes extends Uint8Array<ArrayBuffer> {}

function withBody(event: PublishedEvent, body: Uint8Array): PublishedEvent {
  return makePublishedEvent({ ...event, body }, event.last);
}

const STEP_BYTES = 1024;
const SPARE_BYTES_MAX = 2 * 2 ** 20;
