/** Sends large values from the chunks in which they're stored, so that no client needs a copy. */
import { isUtf8 } from 'node:buffer';
import { heldValueOf } from '../../features/state/api/changes.ts';
import { wholeOf, type Content } from '../../features/state/entries/content.ts';
import { isInline, type HeldValue } from '../../features/state/entries/value.ts';
import { encodeNotice } from '../control/control-content.ts';
import { SMALL_BYTES } from './memory-budget.ts';
import type { Chunks } from './body-writer.ts';

export interface StoredValue extends Chunks {
  readonly kind: HeldValue['kind'];
  readonly chunks: readonly Uint8Array[];
}

/** Undefined if the value is small, or must be decoded first. */
export function storedOf(value: HeldValue | undefined): StoredValue | undefined {
  if (value === undefined || isInline(value) || value.length <= SMALL_BYTES) return undefined;
  const { content, kind, length } = value;
  if (kind === 'json' && !checked.getOrInsertComputed(content, isOneLineOfJson)) return undefined;
  return { kind, length, chunks: content.chunks };
}

/**
 * Returns the JSON of an event between two texts.
 *
 * @param names the fields to include. Default: all.
 */
export function noticeJson(
  before: string,
  notice: object,
  after: string,
  names = Object.keys(notice),
): string | Chunks {
  const stored = storedOf(heldValueOf(notice));
  if (stored === undefined) return before + JSON.stringify(encodeNotice(notice, names)) + after;
  const others = encodeNotice(
    notice,
    names.filter((name) => name !== 'value'),
  );
  const head = before + JSON.stringify(others).slice(0, -1);
  function* chunks({ chunks: all, kind }: StoredValue): Generator<string | Uint8Array> {
    yield head + (kind === 'json' ? ',"value":' : ',"base64":"');
    // The size of a chunk is a multiple of three.
    for (const chunk of all) yield kind === 'json' ? chunk : chunk.toBase64();
    yield (kind === 'json' ? '}' : '"}') + after;
  }
  return { length: stored.length, chunks: { [Symbol.iterator]: () => chunks(stored) } };
}

/** Another member may have written anything, which must not become further keys or events. */
function isOneLineOfJson(content: Content): boolean {
  const { buffer, byteOffset, length } = wholeOf(content);
  const bytes = Buffer.from(buffer, byteOffset, length);
  if (!isUtf8(bytes) || bytes.includes('\n') || bytes.includes('\r')) return false;
  try {
    JSON.parse(bytes.toString('latin1')); // Its syntax is all ASCII.
    return true;
  } catch {
    return false;
  }
}

const checked = new WeakMap<Content, boolean>();
