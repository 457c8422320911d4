/** Payloads of queries and messages: empty, or one byte for the type and then JSON or bytes. */
import { UsageError, type ErrorCode } from '../../core/index.ts';
import { fromValue, toJsonText, type Content, type EncodedValue } from './content.ts';
import { BytePool } from '../../core/bytes/byte-pool.ts';

interface PayloadLimit {
  readonly bytesMax: number;
  readonly code: ErrorCode;
  readonly of: string;
}

/** @throws UsageError VALUE_UNUSABLE, or the code of the limit */
export function encodePayload(what: string, content: unknown, limit: PayloadLimit): Uint8Array {
  if (content === undefined) return new Uint8Array();
  const encoded =
    content instanceof Uint8Array
      ? encodeValue({ kind: 'bytes', bytes: content })
      : pool.encode(JSON_KIND + toJsonText(what, content));
  return withinLimit(what, encoded, limit);
}

/** @throws UsageError with the code of the limit */
export function withinLimit(what: string, encoded: Uint8Array, limit: PayloadLimit): Uint8Array {
  const bytes = encoded.length - 1;
  if (bytes <= limit.bytesMax) return encoded;
  const text = `${what}: ${bytes} bytes exceeds the ${limit.bytesMax}-byte limit for a ${limit.of}`;
  throw new UsageError(limit.code, text);
}

export function encodeValue({ bytes, kind }: EncodedValue): Uint8Array {
  const encoded = pool.take(1 + bytes.length);
  encoded[0] = PAYLOAD_KINDS.indexOf(kind);
  encoded.set(bytes, 1);
  return encoded;
}

/** Returns undefined if the payload is empty or has an unknown type. */
export function decodePayload(encoded: Uint8Array): Content | undefined {
  const kind = PAYLOAD_KINDS[encoded[0] ?? PAYLOAD_KINDS.length];
  return kind === undefined ? undefined : fromValue({ kind, bytes: encoded.subarray(1) });
}

/** Payloads are dropped within minutes. */
const pool = new BytePool();

export { ADAPTER_PREFIX, OWN_PREFIX } from '../../membership/trust/rights.ts';
export const NO_VALUE: Uint8Array = new Uint8Array();
/** The index is the first byte of a payload, so never change the order. */
const PAYLOAD_KINDS = ['bytes', 'json'] as const;
const JSON_KIND = String.fromCharCode(PAYLOAD_KINDS.indexOf('json'));
