import { isIterable } from './json-loss.ts';

/**
 * Returns what `JSON.parse(JSON.stringify(value))` does, in a fraction of the time. Undefined if a
 * part is not plain data, for example a Date, NaN or a cycle.
 */
export function plainCopy(value: unknown, depth = 0): unknown {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value || 0 : undefined; // No −0.
  if (typeof value !== 'object' || depth > DEPTH_MAX || 'toJSON' in value) return undefined;
  if (Array.isArray(value)) return copyItems(value, depth + 1);
  const isPlain = Object.getPrototypeOf(value) === Object.prototype && !isIterable(value);
  return isPlain ? copyFields(value as Record<string, unknown>, depth + 1) : undefined;
}

function copyItems(items: readonly unknown[], depth: number): unknown {
  const copy: unknown[] = [];
  for (const item of items) {
    const plain = plainCopy(item, depth);
    if (plain === undefined) return undefined;
    copy.push(plain);
  }
  return copy;
}

function copyFields(fields: Readonly<Record<string, unknown>>, depth: number): unknown {
  const copy: Record<string, unknown> = {};
  // V8 reads fields fastest in this form of loop.
  for (const key in fields) {
    if (!Object.prototype.hasOwnProperty.call(fields, key)) continue;
    const field = fields[key];
    if (field === undefined) continue;
    const plain = plainCopy(field, depth);
    if (plain === undefined || key === '__proto__') return undefined;
    copy[key] = plain;
  }
  return copy;
}

/** Ends a cycle. */
const DEPTH_MAX = 16;
