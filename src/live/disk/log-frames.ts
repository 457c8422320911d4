/**
 * Format of a log file: a line with format and version, then frames.
 *
 * | bytes | field                                  |
 * | ----- | -------------------------------------- |
 * | 4     | length of the record                   |
 * | 4     | CRC-32 of the length and of the record |
 * | …     | record                                 |
 *
 * The checksum includes the length, so zeros after a power failure are not a valid frame. The log
 * ends at the first invalid frame.
 */
import { crc32 } from 'node:zlib';
import { ByteReader, ByteWriter } from '../../core/index.ts';

export const UNSIGNED_VERSION = 1;
/** Has the same frames. It makes a reader that would erase signed records refuse the log. */
export const SIGNED_VERSION = 2;
export type LogVersion = typeof UNSIGNED_VERSION | typeof SIGNED_VERSION;

/** The lines of all versions differ in one byte. */
export function logLine(version: LogVersion): Uint8Array {
  return new TextEncoder().encode(`hearsay log ${version}\n`);
}

/** Larger records are damaged, because large values have their own files. */
export const RECORD_BYTES_MAX = 64 * 1024;

export function encodeFrame(record: Uint8Array): Uint8Array {
  const to = new ByteWriter(FRAME_BYTES + record.length);
  to.u32(record.length);
  to.u32(checksum(record));
  to.bytes(record);
  return to.copy();
}

export interface DecodedFrames {
  readonly records: readonly Uint8Array[];
  /** Offset after the last valid frame. */
  readonly end: number;
}

/** Reads frames from `start` up to the first invalid one. */
export function decodeFrames(data: Uint8Array, start = 0): DecodedFrames {
  const records: Uint8Array[] = [];
  let end = start;
  for (;;) {
    const from = new ByteReader(data, end);
    const length = from.u32();
    const expected = from.u32();
    if (!from.ok || length > RECORD_BYTES_MAX || length > from.left) break;
    const record = data.subarray(end + FRAME_BYTES, end + FRAME_BYTES + length);
    if (checksum(record) !== expected) break;
    records.push(record);
    end += FRAME_BYTES + length;
  }
  return { records, end };
}

/** Returns the version in the first line; undefined if this is not a log. */
export function versionOf(data: Uint8Array): number | undefined {
  const line = new TextDecoder('latin1').decode(data.subarray(0, LINE_BYTES_MAX));
  const version = /^hearsay log ([0-9]{1,9})\n/.exec(line)?.[1];
  return version === undefined ? undefined : Number(version);
}

function checksum(record: Uint8Array): number {
  const length = new ByteWriter(4);
  length.u32(record.length);
  const start = crc32(length.view());
  // For empty data zlib ignores the start value.
  return record.length === 0 ? start : crc32(record, start);
}

const FRAME_BYTES = 8;
const LINE_BYTES_MAX = 32;
