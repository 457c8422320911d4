/** Payloads of queries and messages: empty, or one byte for the type and then JSON or bytes. */
import { UsageError, type ErrorCode, ByteReader, ByteWriter } from '../../core/index.ts';
import { QUERY_BYTES_MAX } from '../queries/messages.ts';
import { fromValue, toValue, type Content } from './content.ts';

interface PayloadLimit {
  readonly bytesMax: number;
  readonly code: ErrorCode;
  readonly of: string;
}

/** @throws UsageError VALUE_UNUSABLE, or the code of the limit */
export function encodePayload(what: string, content: unknown, limit = QUERY_LIMIT): Uint8Array {
  if (content === undefined) return new Uint8Array();
  const { kind, bytes } = toValue(what, content);
  if (bytes.length > limit.bytesMax) {
    const text = `${what}: ${bytes.length} bytes exceed the ${limit.bytesMax} of a ${limit.of}`;
    throw new UsageError(limit.code, text);
  }
  const encoded = new Uint8Array(1 + bytes.length);
  encoded[0] = PAYLOAD_KINDS.indexOf(kind);
  encoded.set(bytes, 1);
  return encoded;
}

/** Returns undefined if the payload is empty or has an unknown type. */
export function decodePayload(encoded: Uint8Array): Content | undefined {
  const kind = PAYLOAD_KINDS[encoded[0] ?? PAYLOAD_KINDS.length];
  return kind === undefined ? undefined : fromValue({ kind, bytes: encoded.subarray(1) });
}

/** Encodes the message of an error, shortened so that it fits into an answer. */
export function encodeErrorText(error: unknown): Uint8Array {
  const text = String((error as { message?: unknown } | null)?.message ?? error);
  const writer = new ByteWriter();
  writer.text(text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text);
  return writer.copy();
}

export function decodeErrorText(bytes: Uint8Array): string {
  return new ByteReader(bytes).text(QUERY_BYTES_MAX);
}

/** The index is the first byte of a payload, so never change the order. */
const PAYLOAD_KINDS = ['bytes', 'json'] as const;
/** One byte is the type. */
export const PAYLOAD_BYTES_MAX = QUERY_BYTES_MAX - 1;
const QUERY_LIMIT: PayloadLimit = {
  bytesMax: PAYLOAD_BYTES_MAX,
  code: 'QUERY_TOO_LARGE',
  of: 'query',
};
/** UTF-16 units. Each takes at most three bytes, and an answer has 1,023. */
const TEXT_MAX = 300;
