/**
 * Events as bytes, grouped in runs: consecutive events of one publisher.
 *
 * | part    | bytes                                                                             |
 * | ------- | --------------------------------------------------------------------------------- |
 * | run     | nodeId, name, count, events                                                       |
 * | event   | flags 1, seq − previous seq, topic unless it is the previous one, key, hops, body |
 * | pack    | flags 1, seq − previous seq, number of further events, topic as above, body       |
 * | skipped | flags 1, seq − previous seq, number of further events                             |
 */
import { NAME_BYTES_MAX } from '../../../membership/members/member-info.ts';
import { isPackBody } from '../events/event-pack.ts';
import { PLACEHOLDER_SEQS_MAX } from '../events/publisher-event-log.ts';
import {
  ANYONE,
  NODE_ID_BYTES,
  decodeChoice,
  readNodeId,
  textBytes,
  varintBytes,
  writeNodeId,
} from '../../../core/index.ts';
import type { Reader, Writer } from '../../../core/index.ts';
import {
  BODY_BYTES_MAX,
  EVENT_PATHS,
  HOPS_MAX,
  KEY_BYTES_MAX,
  makePublishedEvent,
  withoutBody,
  supersededRange,
  TOPIC_BYTES_MAX,
  type Hop,
  type Origin,
  type PublishedEvent,
} from '../events/published-event.ts';
import type { EventRun } from './messages.ts';

/** Bytes of a run without its events. */
export function runBytes({ name }: Origin): number {
  const nameBytes = textBytes(name);
  return NODE_ID_BYTES + varintBytes(nameBytes) + nameBytes + 2;
}

export function runsBytes(runs: readonly EventRun[]): number {
  let bytes = 0;
  for (const run of runs) {
    bytes += runBytes(run.origin);
    for (const event of run.events) bytes += event.bytes;
  }
  return bytes;
}

export function writeRuns(runs: readonly EventRun[], to: Writer): void {
  to.varint(runs.length);
  for (const { origin, events } of runs) {
    writeNodeId(to, origin.nodeId);
    to.text(origin.name);
    to.varint(events.length);
    let before: PublishedEvent | undefined;
    for (const event of events) {
      writeEvent(event, before, to);
      before = event;
    }
  }
}

function writeEvent(event: PublishedEvent, before: PublishedEvent | undefined, to: Writer): void {
  const { body, form, format, key, seq, topic, trace } = event;
  const isWhole = form === 'whole' || form === 'packed';
  const isSame = isWhole && before?.topic === topic;
  let flags = event.last > seq ? SKIPPED_MANY : FORMS.indexOf(form);
  if (form === 'packed') flags = PACKED_BIT;
  if (isWhole && format === 'json') flags += JSON_BIT;
  if (isSame) flags += SAME_TOPIC_BIT;
  if (key !== '') flags += KEY_BIT;
  if (trace !== undefined) flags += TRACE_BIT;
  to.u8(flags);
  to.varint(before === undefined ? seq : seq - before.last);
  if (event.last > seq) to.varint(event.last - seq);
  if (!isWhole) return;
  if (!isSame) to.text(topic);
  if (key !== '') to.text(key);
  if (trace !== undefined) {
    to.u8(trace.length);
    for (const { by, heldMs, path } of trace) {
      writeNodeId(to, by);
      to.u8(EVENT_PATHS.indexOf(path));
      to.u32(heldMs);
    }
  }
  to.varint(body.length);
  to.bytes(body);
}

export function readRun(from: Reader): EventRun {
  const nodeId = readInstanceId(from);
  const name = from.text(NAME_BYTES_MAX);
  const count = from.varint();
  const events: PublishedEvent[] = [];
  if (name === '' || count === 0) from.fail();
  let before: PublishedEvent | undefined;
  for (let i = 0; i < count && from.ok; i++) {
    before = readEvent(from, before);
    events.push(before);
  }
  return { origin: { nodeId, name }, events };
}

function readEvent(from: Reader, before: PublishedEvent | undefined): PublishedEvent {
  const flags = from.u8();
  const isMany = flags === SKIPPED_MANY;
  const isPack = (flags & ~(JSON_BIT | SAME_TOPIC_BIT)) === PACKED_BIT;
  const form = isMany ? 'skipped' : decodeChoice(FORMS, flags & 3, from);
  const added = from.varint();
  const seq = (before?.last ?? 0) + added;
  if (added < 1 || seq > SEQ_MAX || (flags >= PACKED_BIT && !isPack)) from.fail();
  if (isMany) {
    const more = from.varint();
    if (more < 1 || more >= PLACEHOLDER_SEQS_MAX || seq + more > SEQ_MAX) from.fail();
    return supersededRange(seq, seq + more);
  }
  if (form !== 'whole') {
    if (flags > 3) from.fail();
    return form === 'skipped' ? supersededRange(seq) : withoutBody(seq);
  }
  const last = isPack ? seq + from.varint() : seq;
  const isSame = (flags & SAME_TOPIC_BIT) > 0;
  const topic = isSame ? (before?.topic ?? '') : from.text(TOPIC_BYTES_MAX);
  const key = (flags & KEY_BIT) > 0 ? from.text(KEY_BYTES_MAX) : '';
  if (topic === '' || ((flags & KEY_BIT) > 0 && key === '')) from.fail();
  const trace = (flags & TRACE_BIT) > 0 ? readTrace(from) : undefined;
  const length = from.varint();
  const body = length <= from.left ? storable(from.bytes(length), key) : NO_BYTES;
  if (body.length !== length || length > BODY_BYTES_MAX) from.fail();
  const format = (flags & JSON_BIT) > 0 ? 'json' : 'bytes';
  if (isPack && (last > SEQ_MAX || !isPackBody(body, last - seq + 1))) from.fail();
  const event = { seq, form: isPack ? 'packed' : form, topic, key, format, body, trace } as const;
  return makePublishedEvent(event, last);
}

/** Copies a body, unless it is a large part of its message and will be dropped in order. */
function storable(body: Uint8Array, key: string): Uint8Array {
  return key === '' && body.length * 4 >= body.buffer.byteLength ? body : body.slice();
}

function readTrace(from: Reader): readonly Hop[] {
  const count = from.u8();
  if (count > HOPS_MAX) from.fail();
  const hops: Hop[] = [];
  for (let i = 0; i < count && from.ok; i++) {
    hops.push({
      by: readInstanceId(from),
      path: decodeChoice(EVENT_PATHS, from.u8(), from),
      heldMs: from.u32(),
    });
  }
  return hops;
}

export function readInstanceId(from: Reader): string {
  const nodeId = readNodeId(from);
  if (nodeId === ANYONE) from.fail();
  return nodeId;
}

// Never reordered: the index is the number on the wire.
const FORMS: readonly PublishedEvent['form'][] = ['whole', 'skipped', 'named'];
/** Used instead of a form, for a range of skipped events. */
const SKIPPED_MANY = 3;
const JSON_BIT = 4;
const SAME_TOPIC_BIT = 8;
const KEY_BIT = 16;
const TRACE_BIT = 32;
const PACKED_BIT = 64;
/** Enough for 140 years at a million events per second. */
export const SEQ_MAX = 2 ** 52;
const NO_BYTES = new Uint8Array(0);
