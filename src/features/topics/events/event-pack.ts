/**
 * Packs: consecutive events of one publisher and topic as one item. A pack is encoded once, and is
 * stored, queued and forwarded as it is. Only its delivery looks at each event.
 *
 * Its body has the length and the body of each event. An event with a key, a trace or a proof stays
 * alone. Only channels carry packs.
 */
import { ByteReader, ByteWriter, varintBytes } from '../../../core/index.ts';
import { fromValue, type Content } from '../../kit/content.ts';
import { makePublishedEvent, supersededRange, type PublishedEvent } from './published-event.ts';

/** Returns the same events, with packs in the place of those that can be packed. */
export function packEvents(events: readonly PublishedEvent[]): PublishedEvent[] {
  const items: PublishedEvent[] = [];
  for (let start = 0, end = 0; start < events.length; start = end) {
    const first = events[start]!;
    let bytes = 0;
    for (
      end = start;
      end < events.length && fitsPack(events[end]!, first, end - start, bytes);
      end++
    ) {
      const { length } = events[end]!.body;
      bytes += varintBytes(length) + length;
    }
    end = Math.max(end, start + 1);
    items.push(end - start > 1 ? packOf(events.slice(start, end), bytes) : first);
  }
  return items;
}

/** The single events of an item, from one number to another. Their bodies are not copied. */
export function unpack(item: PublishedEvent, from = item.seq, to = item.last): PublishedEvent[] {
  if (item.form !== 'packed') return [item];
  const events: PublishedEvent[] = [];
  const { format, topic } = item;
  const bodies = new ByteReader(item.body);
  for (let seq = item.seq; seq <= Math.min(to, item.last); seq++) {
    if (seq < from) {
      bodies.skip(bodies.varint());
      continue;
    }
    const body = bodies.bytes(bodies.varint());
    const event = { seq, form: 'whole', topic, key: '', format, body, trace: undefined } as const;
    events.push(makePublishedEvent(event));
  }
  return events;
}

/** The values of all events in a pack. */
export function valuesOf(pack: PublishedEvent): readonly Content[] {
  const kind = pack.format;
  const values = kind === 'json' && fromValue({ kind, bytes: asJsonArray(pack.body) });
  if (Array.isArray(values) && values.length === eventCount(pack)) return values;
  return unpack(pack).map(({ body }) => fromValue({ kind, bytes: body }));
}

/** Puts commas in the place of the lengths. The result is valid until the next call. */
function asJsonArray(body: Uint8Array): Uint8Array {
  const text = (jsonArray ??= new Uint8Array(PACK_BYTES_MAX + 1));
  text.set(body);
  const from = new ByteReader(body);
  while (from.left > 0) {
    const start = body.length - from.left;
    const length = from.varint();
    text[start] = start === 0 ? OPEN : COMMA;
    for (let at = start + 1; at < body.length - from.left; at++) text[at] = SPACE;
    from.skip(length);
  }
  text[body.length] = CLOSE;
  return text.subarray(0, body.length + 1);
}

let jsonArray: Uint8Array | undefined;
const [OPEN, COMMA, SPACE, CLOSE] = [0x5b, 0x2c, 0x20, 0x5d];

/** A part of a pack or of a range of skipped events. */
export function sliceOf(item: PublishedEvent, from: number, to: number): PublishedEvent {
  if (item.form === 'skipped') return supersededRange(from, to);
  return from === item.seq && to === item.last ? item : packEvents(unpack(item, from, to))[0]!;
}

/** Number of events with a body. */
export function eventCount({ form, last, seq }: PublishedEvent): number {
  return form === 'whole' || form === 'packed' ? last - seq + 1 : 0;
}

/** True if these bytes are the body of a pack with this number of events. */
export function isPackBody(body: Uint8Array, count: number): boolean {
  if (count < 2 || count > PACK_EVENTS_MAX || body.length > PACK_BYTES_MAX) return false;
  const from = new ByteReader(body);
  for (let i = 0; i < count; i++) from.skip(from.varint());
  return from.ok && from.left === 0;
}

function fitsPack(
  event: PublishedEvent,
  first: PublishedEvent,
  count: number,
  bytes: number,
): boolean {
  const { body, form, format, key, proof, seq, topic, trace } = event;
  const isPlain = form === 'whole' && key === '' && trace === undefined && proof === undefined;
  const hasRoom =
    body.length <= PACKED_BYTES_MAX &&
    count < PACK_EVENTS_MAX &&
    bytes + varintBytes(body.length) + body.length <= PACK_BYTES_MAX;
  return (
    isPlain &&
    hasRoom &&
    seq === first.seq + count &&
    topic === first.topic &&
    format === first.format
  );
}

function packOf(events: readonly PublishedEvent[], bytes: number): PublishedEvent {
  const to = new ByteWriter(bytes);
  for (const { body } of events) {
    to.varint(body.length);
    to.bytes(body);
  }
  return makePublishedEvent({ ...events[0]!, form: 'packed', body: to.view() }, events.at(-1)!.seq);
}

/** One pack fits a batch of a channel. */
export const PACK_BYTES_MAX = 60_000;
/** To copy a larger body into a pack costs more than to handle it alone. */
export const PACKED_BYTES_MAX = 4096;
/** Half of the events that may wait on a link. */
export const PACK_EVENTS_MAX = 512;
