interface Loss {
  /** Fields and indexes, such as `.load[3]`. */
  readonly path: string;
  readonly why: string;
}

/**
 * Describes the first part of a value that JSON would change, with the path to it. Undefined if
 * there is none.
 *
 * As in `JSON.stringify`, `toJSON` may replace a part, and fields that are undefined or functions
 * are left out.
 */
export function findJsonLoss(value: unknown): string | undefined {
  const loss = lossIn(value, []);
  return loss && `${loss.path === '' ? 'it' : loss.path.replace(/^\./, '')} ${loss.why}`;
}

/** @param parents objects that contain the value; changed while it is checked */
function lossIn(given: unknown, parents: object[]): Loss | undefined {
  if (typeof given === 'string' || typeof given === 'boolean' || given === null) return undefined;
  const value = replaced(given);
  if (typeof value === 'object' && value !== null) {
    const why = parents.includes(value) ? 'contains itself' : unusableObject(value);
    return why === undefined ? lossInside(value, parents) : { path: '', why };
  }
  if (value === null) {
    const isDate = Object.prototype.toString.call(given) === '[object Date]';
    return isDate ? { path: '', why: 'is an invalid Date' } : undefined;
  }
  if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) {
    return undefined;
  }
  return { path: '', why: `is ${typeof value === 'number' ? value : typeof value}` };
}

function lossInside(value: object, parents: object[]): Loss | undefined {
  const isArray = Array.isArray(value);
  const keys = isArray ? value.keys() : Object.keys(value);
  parents.push(value);
  for (const key of keys) {
    const item = (value as Readonly<Record<PropertyKey, unknown>>)[key];
    if (typeof item === 'string' || Number.isFinite(item)) continue;
    if (!isArray && LEFT_OUT.has(typeof item)) continue;
    const loss = lossIn(item, parents);
    if (loss === undefined) continue;
    return { ...loss, path: `${isArray ? `[${key}]` : `.${key}`}${loss.path}` };
  }
  parents.pop();
  return undefined;
}

/** Types of the fields that JSON leaves out. */
export const LEFT_OUT: ReadonlySet<string> = new Set(['undefined', 'function', 'symbol']);

function replaced(value: unknown): unknown {
  if (typeof value !== 'object' && typeof value !== 'bigint') return value;
  const { toJSON } = value as { readonly toJSON?: unknown };
  return typeof toJSON === 'function' ? (toJSON.call(value) as unknown) : value;
}

/** Returns the reason for bytes, errors and instances without fields, such as a Map. */
export function unusableObject(value: object): string | undefined {
  if (value instanceof ArrayBuffer || ArrayBuffer.isView(value)) {
    return 'is binary data, which is only supported as a top-level Uint8Array';
  }
  if (Object.prototype.toString.call(value) === '[object Promise]')
    return 'is a Promise that was not awaited';
  const prototype = Object.getPrototypeOf(value) as object | null;
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  const isKept = isPlain || Array.isArray(value) || Object.keys(value).length > 0;
  if (isKept && !(value instanceof Error)) return undefined;
  // The class of a generator has no name, but a tag.
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  return `is an instance of ${value.constructor.name || tag}`;
}
