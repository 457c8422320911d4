/**
 * The messages of a census, see `mass-failure/census.ts`.
 *
 * A node can't know which release a member runs, so it only starts an exchange with a *signal*: a
 * ping or an ack with a reserved sequence number. The two messages of its own are always replies.
 *
 * | signal    | carrier | meaning                                                       |
 * | --------- | ------- | ------------------------------------------------------------- |
 * | `start`   | ack     | take part in this census                                      |
 * | `call`    | ping    | answer with `present`                                         |
 * | `present` | ack     | the sender takes part, and so calls its own successors        |
 * | `ask`     | ping    | answer with a `census-summary`                                |
 * | `void`    | ack     | the census can't decide, so suspicions must be gossiped again |
 *
 * A member that can't take part answers those pings like any other, which counts as `void`.
 */
import { extendedCodec } from './feature-codec.ts';
import { CENSUS_SEQ } from './sequence-numbers.ts';

export type CensusMessage = CensusSummary | CensusPage;
export type Signal = (typeof SIGNALS)[number];

export interface CensusId {
  /** It wraps after 63, so no number is the highest. */
  readonly number: number;
  /** Size class of the filter, see {@link filterBytes}. */
  readonly size: number;
}

export interface CensusSignal extends CensusId {
  readonly type: Signal;
}

export interface Carrier {
  readonly type: 'ping' | 'ack';
  readonly seq: number;
}

/** Answered by the pages that differ. */
export interface CensusSummary extends CensusId {
  readonly type: 'census-summary';
  /** True if the sender has found no further member for a while. */
  readonly isSettled: boolean;
  /** One for each page. */
  readonly checksums: readonly number[];
}

/** Part of the filter. With `wantsReply`, the receiver merges it and returns the result. */
export interface CensusPage extends CensusId {
  readonly type: 'census-page';
  readonly index: number;
  readonly wantsReply: boolean;
  readonly bits: Uint8Array;
}

export function encodeSignal(
  { number, size }: CensusId,
  signal: Signal,
): Carrier & { updates: [] } {
  const seq = CENSUS_SEQ + (SIGNALS.indexOf(signal) * NUMBERS + number) * SIZES + size;
  return { type: isQuestion(signal) ? 'ping' : 'ack', seq, updates: [] };
}

/** For a message whose purpose is `census`. Undefined if it's invalid. */
export function decodeSignal({ seq, type }: Carrier): CensusSignal | undefined {
  const code = seq - CENSUS_SEQ;
  const [number, size] = [Math.floor(code / SIZES) % NUMBERS, code % SIZES];
  const signal = SIGNALS[Math.floor(code / SIZES / NUMBERS)];
  if (signal === undefined || size > SIZE_MAX) return undefined;
  return { type: type === 'ack' && isQuestion(signal) ? 'void' : signal, number, size };
}

export const censusCodec = extendedCodec<CensusMessage>({
  numbers: { 'census-summary': 112, 'census-page': 113 },
  write(message, to) {
    to.u8(message.number);
    to.u8(message.size);
    if (message.type === 'census-summary') {
      to.u8(Number(message.isSettled));
      for (const checksum of message.checksums) to.u32(checksum);
    } else {
      to.varint(2 * message.index + Number(message.wantsReply));
      to.bytes(message.bits);
    }
  },
  read(type, from) {
    const [number, size] = [from.u8(), from.u8()];
    if (number >= NUMBERS || size > SIZE_MAX) return undefined;
    const { pageBytes, pageCount } = layoutOf(size);
    const code = from.varint();
    if (type === 'census-summary') {
      const checksums = Array.from({ length: pageCount }, () => from.u32());
      return { type, number, size, isSettled: code === 1, checksums };
    }
    const [index, wantsReply] = [Math.floor(code / 2), code % 2 === 1];
    const bits = new Uint8Array(from.bytes(pageBytes));
    return index < pageCount ? { type, number, size, index, wantsReply, bits } : undefined;
  },
});

/** 128, 160, 192, 224, 256, 320 …: every fourth class doubles it. */
export function filterBytes(size: number): number {
  return (4 + (size % 4)) * (32 << (size >> 2));
}

export function layoutOf(size: number): { pageCount: number; pageBytes: number } {
  const pageCount = Math.ceil(filterBytes(size) / PAGE_BYTES_MAX);
  return { pageCount, pageBytes: Math.ceil(filterBytes(size) / pageCount) };
}

/** Above 0 if `a` replaces `b`: by serial number arithmetic (RFC 1982), and then by size. */
export function compareCensuses(a: CensusId, b: CensusId): number {
  const ahead = (a.number - b.number + NUMBERS) % NUMBERS;
  return ahead === 0 ? a.size - b.size : NUMBERS / 2 - ahead || -1;
}

export function numberAfter({ number }: CensusId): number {
  return (number + 1) % NUMBERS;
}

export function isQuestion(type: Signal | CensusMessage['type']): boolean {
  return type === 'call' || type === 'ask';
}

// Never reordered: the index is the number on the wire.
const SIGNALS = ['start', 'call', 'present', 'ask', 'void'] as const;
const NUMBERS = 64;
const SIZES = 64;
/** 128 kB, for 65,536 members. The checksums still fit in a packet. */
export const SIZE_MAX = 40;
/** Fits the smallest `packetBytesMax`. */
const PAGE_BYTES_MAX = 1000;
