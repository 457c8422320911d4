/**
 * Converts between the values of a program and those of a cache.
 *
 * | value           | form in the cache                                               |
 * | --------------- | --------------------------------------------------------------- |
 * | Uint8Array      | bytes, unless it's a Buffer                                     |
 * | undefined       | empty text                                                      |
 * | JSON            | its text                                                        |
 * | JSON with dates | `D`, then the JSON of `[value, indexes]`: the strings with these |
 * |                 | indexes, counted in the order of the text, are dates            |
 * | all others      | `R`, then the text of `rich-json.ts`                            |
 */
import { Fifo } from '../../../core/limits/fifo.ts';
import { isObject } from '../../../core/arguments.ts';
import { UsageError } from '../../../core/index.ts';
import { findJsonLoss } from '../../kit/json-loss.ts';
import { plainCopy } from '../../kit/plain-copy.ts';
import type { Value } from '../messages.ts';
import { memoryOf, type Entry } from '../store.ts';
import { isOversized } from './oversized.ts';
import { classOf, copyBytes, fromRichJson, toRichJson } from './rich-json.ts';

/**
 * Returns undefined, without encoding, if the value clearly exceeds `limitBytes`.
 *
 * @throws UsageError VALUE_UNUSABLE
 */
export function encode(what: string, content: unknown, limitBytes: number): Value | undefined {
  if (content === undefined) return '';
  try {
    if (isOversized(content, limitBytes)) return undefined;
    if (content instanceof Uint8Array && classOf(content) === 'Uint8Array') return content.slice();
    const plain = plainCopy(content);
    if (plain !== undefined) return JSON.stringify(plain);
    const json = findJsonLoss(content) === undefined ? encodeWithDates(content) : undefined;
    return json ?? RICH_MARK + JSON.stringify(toRichJson(content));
  } catch (error) {
    // V8 reports a full stack as a RangeError.
    const message = error instanceof Error ? error.message : 'toJSON threw';
    const why = error instanceof RangeError ? 'value is nested too deeply' : message;
    throw new UsageError(
      'VALUE_UNUSABLE',
      `${what}: ${why}: use plain data, or set the \`serializer\` option`,
    );
  }
}

/** Returns undefined if `toJSON` has turned anything but a Date into a primitive. */
function encodeWithDates(content: unknown): string | undefined {
  const indexes: number[] = [];
  let strings = 0;
  let isFlattened = false;
  function inspect(this: Record<string, unknown>, key: string, item: unknown): unknown {
    if (isObject(item)) return item;
    const given = this[key];
    if (typeof item === 'string' && isObject(given) && classOf(given) === 'Date')
      indexes.push(strings);
    else isFlattened ||= given !== item;
    if (typeof item === 'string') strings++;
    return item;
  }
  const json = JSON.stringify(content, inspect);
  if (isFlattened) return undefined;
  return indexes.length === 0 ? json : `D[${json},[${indexes.join()}]]`;
}

/** Returns a new object. Invalid text from another program is returned as it is. */
export function decode(value: Value): unknown {
  if (typeof value !== 'string') return new Uint8Array(value);
  if (value === '') return undefined;
  try {
    if (value.startsWith(RICH_MARK)) return fromRichJson(JSON.parse(value.slice(1)));
    if (!value.startsWith('D')) return JSON.parse(value);
    const [content, indexes] = JSON.parse(value.slice(1)) as [unknown, number[]];
    let [strings, dates] = [0, 0];
    const revive = (item: unknown): unknown => {
      if (typeof item === 'string' && strings++ === indexes[dates]) {
        dates++;
        return new Date(item);
      }
      const fields = item as Record<string, unknown>;
      if (isObject(item)) for (const key of Object.keys(fields)) fields[key] = revive(fields[key]);
      return item;
    };
    return revive(content);
  } catch {
    return value;
  }
}

/** Keeps the values of frequent hits decoded, because a copy is several times faster than JSON. */
export class HotValues {
  readonly #entries = new Fifo<Entry>();
  readonly #bytesMax: number;
  #bytes = 0;
  #skipped = 0;

  constructor(cacheBytesMax: number) {
    this.#bytesMax = cacheBytesMax * HOT_SHARE;
  }

  /** Returns a value that the caller may change. */
  read(entry: Entry): unknown {
    if (entry.decoded !== undefined) return copyOf(entry.decoded);
    const value = decode(entry.value);
    const bytes = memoryOf('', entry);
    if (typeof entry.value !== 'string' || bytes > this.#bytesMax) return value;
    if (this.#bytes + bytes > this.#bytesMax && ++this.#skipped % SAMPLE > 0) return value;
    entry.decoded = value;
    this.#entries.push(entry);
    this.#bytes += bytes;
    while (this.#bytes > this.#bytesMax) {
      const oldest = this.#entries.shift()!;
      oldest.decoded = undefined;
      this.#bytes -= memoryOf('', oldest);
    }
    return copyOf(value);
  }
}

/** Unlike `plainCopy`, it checks nothing, because it gets only results of `decode`. */
function copyOf(value: unknown): unknown {
  if (!isObject(value)) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  if (value.constructor !== Object) {
    if (value instanceof Date) return new Date(value.getTime());
    if (value instanceof Uint8Array) return copyBytes(value);
    if (value instanceof Set) return new Set(Array.from(value, copyOf));
    if (value instanceof Map) return new Map(copyOf([...value]) as [unknown, unknown][]);
  }
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) {
    const field = copy[key];
    if (isObject(field)) copy[key] = copyOf(field);
  }
  return copy;
}

/** Starts a value that JSON cannot hold. */
const RICH_MARK = 'R';
/** Decoded values take a few times the memory of their text. */
const HOT_SHARE = 1 / 32;
/** Without room, only one of so many hits displaces others, so that mostly frequent ones do. */
const SAMPLE = 16;
