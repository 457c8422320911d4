/** Conversion between the values of a program, JSON or bytes, and those of the protocol. */
import { UsageError } from '../../core/index.ts';
import type { BytePool } from '../../core/bytes/byte-pool.ts';
import { findJsonLoss } from './json-loss.ts';
import { plainCopy } from './plain-copy.ts';

/** A JSON value. Fields set to `undefined` are omitted. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [key: string]: Json | undefined };

/**
 * A value in the state, the map, an event, a message or a query. An object with `toJSON`, such as
 * a Date, is replaced by its result. Other class instances, functions and nested bytes are rejected
 * with VALUE_UNUSABLE.
 */
export type Content = Json | Uint8Array;

export interface EncodedValue {
  /** `json`: UTF-8 of a JSON text. */
  readonly kind: 'json' | 'bytes';
  readonly bytes: Uint8Array;
}

/**
 * @param what operation for the error message, such as `map.set`
 * @throws UsageError VALUE_UNUSABLE if JSON cannot represent a part of the value: undefined, NaN, a
 * cycle, a class instance or nested bytes
 */
export function toValue(what: string, content: unknown, pool?: BytePool): EncodedValue {
  // Not `slice()`, because a slice of a Buffer shares its memory.
  if (content instanceof Uint8Array) return { kind: 'bytes', bytes: new Uint8Array(content) };
  let copy: unknown;
  let text: string | undefined;
  try {
    copy = plainCopy(content);
    text = JSON.stringify(copy);
  } catch {
    // A getter has thrown, for example. `toJsonText` reports that.
  }
  const bytes = (pool ?? encoder).encode(text ?? toJsonText(what, content));
  const isKept = text !== undefined && bytes.length <= LAST_BYTES_MAX;
  last = isKept ? { bytes, copy: copy as Json } : undefined;
  return { kind: 'json', bytes };
}

/** @throws UsageError VALUE_UNUSABLE, like `toValue` */
export function toJsonText(what: string, content: unknown): string {
  let text: string | undefined;
  let loss: string | undefined;
  try {
    loss = findJsonLoss(content);
    if (loss === undefined) text = JSON.stringify(content);
  } catch (error) {
    // V8 reports a full stack as a RangeError.
    if (error instanceof RangeError) loss = 'it is nested too deeply';
    else loss = error instanceof Error ? error.message : 'toJSON threw';
  }
  if (text === undefined) throw unusableError(what, loss ?? 'it has no JSON representation');
  return text;
}

/** Returns a copy of bytes. Invalid JSON from another program is returned as text. */
export function fromValue({ bytes, kind }: EncodedValue): Content {
  if (kind === 'bytes') return new Uint8Array(bytes);
  if (bytes === last?.bytes) {
    const { copy } = last;
    last = undefined; // Its reader may change it.
    return copy;
  }
  const text = decoder.decode(bytes);
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}

function unusableError(what: string, why: string): UsageError {
  return new UsageError(
    'VALUE_UNUSABLE',
    `${what}: cannot serialize this value as JSON (${why}): pass JSON data or a Uint8Array`,
  );
}

declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string };
const encoder = new TextEncoder();
export const decoder = new TextDecoder();

/** The last encoded value, which the listeners of this node usually get next. */
let last: { readonly bytes: Uint8Array; readonly copy: Json } | undefined;
const LAST_BYTES_MAX = 65_536;
