/**
 * JSON for values that it cannot hold by itself. Each array starts with a letter for its type, and
 * such arrays also stand for a bigint, a Map and the like. The result of `fromRichJson` is always a
 * tree, so a hit can copy it without checks.
 */
import { isObject } from '../../../core/arguments.ts';
import { unusableObject } from '../../kit/json-loss.ts';

/** @throws Error that names the first part that has no such form */
export function toRichJson(given: unknown): unknown {
  const parents = new Set<object>();
  /** @param isReplaced true inside the result of a `toJSON` */
  const convert = (value: unknown, path: string, isReplaced: boolean): unknown => {
    if (typeof value === 'bigint') return ['I', String(value)];
    if (typeof value === 'number' && !Number.isFinite(value)) return ['N', String(value)];
    if (value === undefined) return ['U'];
    if (typeof value === 'function' || typeof value === 'symbol')
      throw new Error(`${path} is a ${typeof value}`);
    if (!isObject(value)) return value;
    if (parents.has(value)) throw new Error(`${path} contains itself`);
    if (parents.add(value).size > DEPTH_MAX) throw new RangeError('too deep');
    const result = convertObject(value, path, isReplaced);
    parents.delete(value);
    return result;
  };
  const convertObject = (value: object, path: string, isReplaced: boolean): unknown => {
    const name = Array.isArray(value) ? 'Array' : classOf(value);
    if (name === 'Date') return ['D', String(Number(value))];
    if (name === 'Uint8Array') return ['B', (value as Uint8Array).toBase64()];
    if (name === 'Buffer') return ['B', (value as Uint8Array).toBase64(), name];
    if (['Array', 'Map', 'Set'].includes(name) && Symbol.iterator in value)
      return [
        name[0],
        ...Array.from(value as Iterable<unknown>, (item, i) =>
          convert(item, `${path}[${i}]`, isReplaced),
        ),
      ];
    const { toJSON } = value as { readonly toJSON?: unknown };
    const isBinary = name === 'ArrayBuffer' || ArrayBuffer.isView(value);
    const why = isBinary ? `is an instance of ${name}` : unusableObject(value);
    if (typeof toJSON === 'function' && !isBinary) {
      const json: unknown = toJSON.call(value);
      // A URL would come back as a string, which only an entity's own `toJSON` may ask for.
      if (isObject(json) || isReplaced || why === undefined) return convert(json, path, true);
    }
    if (why !== undefined) throw new Error(`${path} ${why}`);
    const fields = Object.entries(value).filter(([, field]) => field !== undefined);
    return Object.fromEntries(
      fields.map(([key, field]) => [key, convert(field, `${path}.${key}`, isReplaced)]),
    );
  };
  return convert(given, 'value', false);
}

/** Changes its argument. Throws if another program has made it, and it is malformed. */
export function fromRichJson(json: unknown): unknown {
  if (!isObject(json)) return json;
  if (!Array.isArray(json)) {
    const fields = json as Record<string, unknown>;
    for (const key of Object.keys(fields)) fields[key] = fromRichJson(fields[key]);
    return fields;
  }
  const [type, ...items] = json.map(fromRichJson);
  switch (type) {
    case 'A':
      return items;
    case 'B': {
      const bytes = Uint8Array.fromBase64(items[0] as string);
      return items[1] === 'Buffer' ? Buffer.from(bytes.buffer) : bytes;
    }
    case 'D':
      return new Date(Number(items[0]));
    case 'I':
      return BigInt(items[0] as string);
    case 'M':
      return new Map(items as [unknown, unknown][]);
    case 'N':
      return Number(items[0]);
    case 'S':
      return new Set(items);
    default:
      return undefined;
  }
}

/** Goes by name, because jest gives a test other classes than those of Node.js. */
export function classOf(value: object): string {
  if (Object.prototype.toString.call(value) === '[object Date]') return 'Date';
  return (Object.getPrototypeOf(value) as object | null)?.constructor?.name ?? 'Object';
}

/** Keeps the class. A Buffer's own `slice` would share its memory. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes);
}

/** Only a runtime that has Buffers writes them. */
declare const Buffer: { from(memory: ArrayBuffer): Uint8Array };
/** Stays far below the size of the stack. */
const DEPTH_MAX = 500;
