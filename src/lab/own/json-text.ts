/**
 * Returns the JSON of a value. `JSON.stringify` alone would turn a Map into `{}` without a word.
 *
 * @param what the subject of the error's sentence
 */
export function jsonText(value: unknown, what: string): string {
  const problem = notJson(value);
  if (problem !== undefined)
    throw new Error(`${what} is not valid JSON, because it contains ${problem}`);
  return JSON.stringify(value);
}

/** Returns a deeply frozen copy of JSON data. */
export function frozenCopy(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return Object.freeze(value.map(frozenCopy));
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) if (typeof copy[key] === 'object') copy[key] = frozenCopy(copy[key]);
  return Object.freeze(copy);
}

/** Deeper data almost always contains itself. */
const DEPTH_MAX = 100;

/** Names the first part of a value that JSON cannot represent. */
export function notJson(value: unknown, depth = 0): string | undefined {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : `the number ${value}`;
  if (value === undefined) return 'the value undefined: use null';
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (depth > DEPTH_MAX) return 'a circular reference';
  const isList = Array.isArray(value);
  if (!isList && value.constructor !== Object && kindOf(value) !== 'Object') {
    const remedy = value instanceof Map ? 'Object.fromEntries(map)' : 'an array or a plain object';
    return `a ${kindOf(value)}: use ${remedy}`;
  }
  for (const part of isList ? value : Object.values(value)) {
    if (typeof part === 'string' || Number.isFinite(part)) continue;
    // A field that is left out reads as undefined again.
    const problem = part === undefined && !isList ? undefined : notJson(part, depth + 1);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** Returns `Object`, `Array`, `Map`, `Undefined` and so on. */
export function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}
