/**
 * Items of a stream as one payload. A single item is an ordinary payload, whose first byte is 0 or
 * 1. Several JSON items are their count in one byte, and then a JSON array.
 */
import { BytePool } from '../../core/bytes/byte-pool.ts';
import { fromValue } from '../kit/content.ts';
import { decodePayload } from '../kit/payload.ts';

/** @param texts 1 to 127 JSON texts */
export function encodeJsonItems(texts: readonly string[]): Uint8Array {
  const json = texts.length === 1 ? texts[0] : `[${texts.join(',')}]`;
  return pool.encode(String.fromCharCode(texts.length) + json);
}

export function decodeItems(payload: Uint8Array): unknown[] {
  if (countItems(payload) === 1) return [decodePayload(payload)];
  const items = fromValue({ kind: 'json', bytes: payload.subarray(1) });
  return Array.isArray(items) ? items : [items];
}

export function countItems(payload: Uint8Array): number {
  return payload[0] || 1;
}

const pool = new BytePool();
