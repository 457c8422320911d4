/**
 * Values of state and map: bytes, which are a JSON text or binary data.
 *
 * A small value is in the entry itself. For a large one the entry has a reference with its hash,
 * and the bytes travel beside the entry in mail, or are fetched.
 */
import { joinChunks, type Content, type ContentReference } from './content.ts';

export type Value = InlineValue | ValueReference;

/** `json`: UTF-8 of a JSON text. */
export type ValueKind = 'json' | 'bytes';

export interface InlineValue {
  readonly kind: ValueKind;
  /** At most {@link INLINE_BYTES_MAX}. */
  readonly bytes: Uint8Array;
}

export interface ValueReference extends ContentReference {
  readonly kind: ValueKind;
}

/** A value with its bytes. */
export type HeldValue = InlineValue | LargeValue;

export interface LargeValue extends ValueReference {
  readonly content: Content;
}

/** Returns the bytes of a value; for a large one a copy. */
export function bytesOf(value: HeldValue): Uint8Array {
  return 'bytes' in value ? value.bytes : joinChunks(value.content);
}

/** The value as an entry has it. */
export function withoutContent(value: HeldValue | undefined): Value | undefined {
  if (value === undefined || isInline(value)) return value;
  return { kind: value.kind, length: value.length, hash: value.hash };
}

export function isInline(value: Value): value is InlineValue {
  return 'bytes' in value;
}

/** Total order of values; 0: they are equal. */
export function compareValues(a: Value | undefined, b: Value | undefined): number {
  if (a === b) return 0;
  if (a === undefined) return -1;
  if (b === undefined) return 1;
  if (a.kind !== b.kind) return a.kind < b.kind ? -1 : 1;
  if (isInline(a)) return isInline(b) ? compareBytes(a.bytes, b.bytes) : -1;
  if (isInline(b)) return 1;
  return a.length - b.length || (a.hash < b.hash ? -1 : Number(a.hash > b.hash));
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const difference = a[i]! - b[i]!;
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

/** A packet has room for two entries with such values. */
export const INLINE_BYTES_MAX = 512;

/** Larger values are fetched, so that members serve each other and spare the writer's link. */
export const MAILED_BYTES_MAX = 65_536;

/** Size of the bytes that mail carries beside an entry with this value. */
export function mailedLengthOf(value: Value | undefined): number {
  return value === undefined || isInline(value) || value.length > MAILED_BYTES_MAX
    ? 0
    : value.length;
}

/** Size in bytes; 0 for no value. */
export function lengthOf(value: Value | undefined): number {
  if (value === undefined) return 0;
  return isInline(value) ? value.bytes.length : value.length;
}
