/** Detects a value that is too large before encoding it, which takes many times its memory. */
import { isObject } from '../../../core/arguments.ts';
import { VALUE_BYTES_MAX } from '../messages.ts';
import { classOf } from './rich-json.ts';

/**
 * Stops as soon as the value exceeds the limit. The estimate is low, so a value that passes still
 * needs the exact check, and one that members can share always passes.
 */
export function isOversized(content: unknown, limitBytes: number): boolean {
  let bytesLeft = Math.max(VALUE_BYTES_MAX, limitBytes);
  let itemsLeft = Math.max(VALUE_BYTES_MAX, limitBytes / ITEM_BYTES);
  if (content instanceof Uint8Array) return content.length > bytesLeft;
  const parents: object[] = [];
  const take = (bytes: number, items = 1): boolean =>
    (bytesLeft -= bytes) >= 0 && (itemsLeft -= items) >= 0;
  /** Returns false to stop: at the limit, or at a cycle, which the encoder reports. */
  const visit = (given: unknown): boolean => {
    if (ArrayBuffer.isView(given)) return take(given.byteLength);
    const value = hasToJson(given) && !(given instanceof Date) ? given.toJSON() : given;
    if (!isObject(value)) return take(typeof value === 'string' ? value.length : 1);
    if (parents.includes(value) || !take(1)) return false;
    parents.push(value);
    if (isCollection(value)) {
      for (const item of value) if (!visit(item)) return false;
    } else {
      for (const key of Object.keys(value)) {
        const field = (value as Record<string, unknown>)[key];
        if (field !== undefined && !(take(key.length, 0) && visit(field))) return false;
      }
    }
    parents.pop();
    return true;
  };
  visit(content);
  return bytesLeft < 0 || itemsLeft < 0;
}

function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return isObject(value) && 'toJSON' in value && typeof value.toJSON === 'function';
}

function isCollection(value: object): value is Iterable<unknown> {
  return (
    Array.isArray(value) || (Symbol.iterator in value && ['Map', 'Set'].includes(classOf(value)))
  );
}

/** The least memory that an array item or a field takes once decoded. */
const ITEM_BYTES = 8;
