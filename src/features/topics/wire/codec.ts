/**
 * Messages of topics as bytes. NodeIds have 8 bytes; sequence numbers, counts and lengths are
 * varints.
 *
 * | part  | bytes                                                                             |
 * | ----- | --------------------------------------------------------------------------------- |
 * | ack   | last, missing (bitmap, varint), held 1, pressure 1; without an ack: 0, pressure 1 |
 * | run   | see `event-codec.ts`                                                              |
 * | note  | kind 1, nodeId; for `have` also first and last − first + 1                        |
 * | range | nodeId, first, last − first + 1                                                   |
 * | start | range, oldTo, ageMs, unsureTo, isCut 1                                            |
 */
import type { PacketAck } from './send-window.ts';
import {
  readList,
  ENVELOPE_BYTES,
  NODE_ID_BYTES,
  STREAM_BYTES_MAX,
  decodeChoice,
  readNodeId,
  varintBytes,
  writeNodeId,
} from '../../../core/index.ts';
import type { Reader, Writer } from '../../../core/index.ts';
import { readInstanceId, readRun, runsBytes, SEQ_MAX, writeRuns } from './event-codec.ts';
import type { FeatureCodec } from '../../../membership/wire/feature-codec.ts';
import type {
  LinkStep,
  LinkNote,
  LogStart,
  StartScope,
  EventRange,
  TopicDigest,
  TopicFlow,
  TopicMessage,
  FetchRange,
} from './messages.ts';

export const topicCodec: FeatureCodec<TopicMessage> = {
  numbers: {
    'topic-link': 17,
    'topic-flow': 18,
    'topic-page': 19,
    'topic-digest': 20,
    'topic-want': 21,
    'topic-doubt': 22,
    'topic-word': 23,
    'topic-fan-out': 41,
    'topic-starts': 96,
    'topic-direct': 97,
  },
  sizeOf,
  write,
  read,
  allowsSlowAck: ({ type }) => type === 'topic-direct',
};

/** Maximum number of bytes of a `topic-flow` without notes and runs. */
export const FLOW_BYTES = 1 + 8 + (8 + 5 + 1) + 1 + 2 + 2;
/** Bytes of a `topic-page` or `topic-digest` without its lists. */
export const LIST_BYTES = 1 + 1 + 4 + 2 + 2;
export const NOTE_BYTES = 1 + NODE_ID_BYTES + 8 + 8;
export const EVENT_RANGE_BYTES = NODE_ID_BYTES + 8 + 8;
export const LOG_START_BYTES = EVENT_RANGE_BYTES + 8 + 8 + 8 + 1;
/** Leaves 2 kB of a stream message for ranges, a signature and a certificate. */
export const PAGE_BYTES_MAX = STREAM_BYTES_MAX - ENVELOPE_BYTES - 2048;

function sizeOf(message: TopicMessage): number {
  switch (message.type) {
    case 'topic-link':
      return 3;
    case 'topic-fan-out':
      return 2 + 2 * NODE_ID_BYTES + 1 + runsBytes(message.runs);
    case 'topic-direct':
      return 2 + 1 + varintBytes(message.runs.length) + runsBytes(message.runs);
    case 'topic-flow':
      return flowBytes(message) + runsBytes(message.runs);
    case 'topic-page':
      return LIST_BYTES + message.ranges.length * EVENT_RANGE_BYTES + runsBytes(message.runs);
    case 'topic-digest':
      return LIST_BYTES + message.ranges.length * EVENT_RANGE_BYTES;
    case 'topic-want':
      return 1 + 2 + message.ranges.length * EVENT_RANGE_BYTES;
    case 'topic-doubt':
      return 1 + 4;
    case 'topic-word':
      return 1 + 4 + 8 + 8;
    case 'topic-starts':
      return LIST_BYTES + message.starts.length * LOG_START_BYTES;
  }
}

/** Most of these messages carry one event or only an acknowledgement, so their head matters. */
function flowBytes({ ack, notes, number, runs }: TopicFlow): number {
  let bytes = 2 + varintBytes(number) + varintBytes(notes.length) + varintBytes(runs.length);
  bytes += ack === undefined ? 1 : varintBytes(ack.last) + varintBytes(ack.missing) + 1;
  for (const note of notes) {
    bytes += 1 + NODE_ID_BYTES;
    if (note.type === 'have')
      bytes += varintBytes(note.first) + varintBytes(note.last + 1 - note.first);
  }
  return bytes;
}

function write(message: TopicMessage, to: Writer): void {
  switch (message.type) {
    case 'topic-link':
      to.u8(STEPS.indexOf(message.step));
      to.u8(Math.min(255, message.degree));
      return;
    case 'topic-flow':
      to.varint(message.number);
      writeAck(message.ack, to);
      to.u8(message.pressure);
      to.varint(message.notes.length);
      for (const note of message.notes) writeNote(note, to);
      writeRuns(message.runs, to);
      return;
    case 'topic-fan-out':
      writeNodeId(to, message.first);
      writeNodeId(to, message.last);
      writeRuns(message.runs, to);
      return;
    case 'topic-direct':
      to.u8(Number(message.wantsAnnouncement));
      writeRuns(message.runs, to);
      return;
    case 'topic-page':
      writeRanges(message.ranges, to);
      writeRuns(message.runs, to);
      return;
    case 'topic-digest':
      to.u8(PURPOSES.indexOf(message.purpose));
      to.u32(message.checksum);
      writeRanges(message.ranges, to);
      return;
    case 'topic-want':
      to.varint(message.ranges.length);
      for (const { nodeId, from, to: last } of message.ranges) {
        writeNodeId(to, nodeId);
        to.varint(from);
        to.varint(last - from);
      }
      return;
    case 'topic-doubt':
      to.u32(packDoubt(message));
      return;
    case 'topic-word':
      to.u32(0); // Reserved.
      writeNumbers(message, to);
      return;
    case 'topic-starts':
      to.u8(SCOPES.indexOf(message.scope));
      to.varint(message.starts.length);
      for (const start of message.starts) {
        writeRange(start, to);
        for (const number of [start.oldTo, start.ageMs, start.unsureTo]) to.varint(number);
        to.u8(Number(start.isCut));
      }
  }
}

function writeAck(ack: PacketAck | undefined, to: Writer): void {
  to.varint(ack?.last ?? 0);
  if (ack === undefined) return;
  to.varint(ack.missing);
  to.u8(ack.heldMs);
}

function writeNote(note: LinkNote, to: Writer): void {
  to.u8(NOTES.indexOf(note.type));
  if (note.type === 'have') writeRange(note, to);
  else writeNodeId(to, note.nodeId);
}

function writeRanges(ranges: readonly EventRange[], to: Writer): void {
  to.varint(ranges.length);
  for (const range of ranges) writeRange(range, to);
}

function writeRange(range: EventRange, to: Writer): void {
  writeNodeId(to, range.nodeId);
  writeNumbers(range, to);
}

function writeNumbers({ first, last }: Omit<EventRange, 'nodeId'>, to: Writer): void {
  to.varint(first);
  to.varint(last + 1 - first);
}

function read(type: TopicMessage['type'], from: Reader): TopicMessage | undefined {
  switch (type) {
    case 'topic-fan-out': {
      const [first, last] = [readNodeId(from), readNodeId(from)];
      if (from.varint() !== 1) from.fail();
      return { type, first, last, runs: [readRun(from)] };
    }
    case 'topic-direct': {
      const wantsAnnouncement = decodeChoice([false, true], from.u8(), from);
      return { type, wantsAnnouncement, runs: readList(from, readRun) };
    }
    case 'topic-link':
      return { type, step: decodeChoice(STEPS, from.u8(), from), degree: from.u8() };
    case 'topic-flow': {
      const number = from.varint();
      const ack = readAck(from);
      const pressure = from.u8();
      const notes = readList(from, readNote);
      return { type, number, ack, pressure, notes, runs: readList(from, readRun) };
    }
    case 'topic-page': {
      const ranges = readList(from, readRange);
      return { type, ranges, runs: readList(from, readRun) };
    }
    case 'topic-digest': {
      const purpose = decodeChoice(PURPOSES, from.u8(), from);
      return { type, purpose, checksum: from.u32(), ranges: readList(from, readRange) };
    }
    case 'topic-want':
      return { type, ranges: readList(from, readFetchRange) };
    case 'topic-doubt':
      return readDoubt(from);
    case 'topic-word':
      if (from.u32() !== 0) from.fail();
      return { type, ...readNumbers(from) };
    case 'topic-starts': {
      const scope = decodeChoice(SCOPES, from.u8(), from);
      return { type, scope, starts: readList(from, readStart) };
    }
  }
}

type Doubt = Extract<TopicMessage, { type: 'topic-doubt' }>;

/** All kinds of `topic-doubt` share one 32-bit field. */
function packDoubt(message: Doubt): number {
  if (message.scope === 'range') return 0;
  return 2 + 2 * message.ageMs + SCOPES.indexOf(message.scope);
}

function readDoubt(from: Reader): Doubt {
  const type = 'topic-doubt';
  const packed = from.u32();
  if (packed === 0) return { type, scope: 'range' };
  if (packed === 1) from.fail();
  return { type, scope: SCOPES[packed % 2]!, ageMs: Math.floor((packed - 2) / 2) };
}

function readStart(from: Reader): LogStart {
  const range = readRange(from);
  const [oldTo, ageMs, unsureTo] = [from.varint(), from.varint(), from.varint()];
  if (Math.max(oldTo, unsureTo) > SEQ_MAX) from.fail();
  return { ...range, oldTo, ageMs, unsureTo, isCut: decodeChoice([false, true], from.u8(), from) };
}

function readAck(from: Reader): PacketAck | undefined {
  const last = from.varint();
  if (last === 0) return undefined;
  const missing = from.varint();
  if (missing > 0xffffffff) from.fail();
  return { last, missing, heldMs: from.u8() };
}

function readNote(from: Reader): LinkNote {
  const type = decodeChoice(NOTES, from.u8(), from);
  if (type === 'have') return { type, ...readRange(from) };
  return { type, nodeId: readInstanceId(from) };
}

function readRange(from: Reader): EventRange {
  return { nodeId: readInstanceId(from), ...readNumbers(from) };
}

function readNumbers(from: Reader): Omit<EventRange, 'nodeId'> {
  const first = from.varint();
  const last = first + from.varint() - 1;
  if (first < 1 || last > SEQ_MAX) from.fail();
  return { first, last };
}

function readFetchRange(from: Reader): FetchRange {
  const nodeId = readInstanceId(from);
  const first = from.varint();
  const to = first + from.varint();
  if (first < 1 || to > SEQ_MAX) from.fail();
  return { nodeId, from: first, to };
}

// Never reordered: the index is the number on the wire.
const STEPS: readonly LinkStep[] = ['ask', 'urge', 'grant', 'refuse', 'end'];
const SCOPES: readonly StartScope[] = ['own', 'all'];
const NOTES: readonly LinkNote['type'][] = ['prune', 'graft', 'have'];
const PURPOSES: readonly TopicDigest['purpose'][] = ['greeting', 'question', 'answer'];
