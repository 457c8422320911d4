type IsHandled = (part: unknown) => boolean;

interface Loss {
  /** Fields and indexes, such as `.load[3]`. */
  readonly path: string;
  readonly why: string;
}

/**
 * Describes the first part of a value that JSON would change, with the path to it. Undefined if
 * there is none.
 *
 * As in `JSON.stringify`, `toJSON` may replace a part, and undefined fields are left out.
 *
 * @param isHandled true for the parts that the caller encodes in its own way
 */
export function findJsonLoss(value: unknown, isHandled?: IsHandled): string | undefined {
  const loss = lossIn(value, [], isHandled);
  return loss && `${loss.path === '' ? 'it' : loss.path.replace(/^\./, '')} ${loss.why}`;
}

/** @param parents objects that contain the value; changed while it is checked */
function lossIn(given: unknown, parents: object[], isHandled?: IsHandled): Loss | undefined {
  if (typeof given === 'string' || typeof given === 'boolean' || given === null) return undefined;
  const value = replaced(given);
  if (isHandled?.(value)) return undefined;
  if (typeof value === 'object' && value !== null) {
    const why = parents.includes(value) ? 'contains itself' : unusableObject(value);
    return why === undefined ? lossInside(value, parents, isHandled) : { path: '', why };
  }
  if (value === null) {
    const isDate = Object.prototype.toString.call(given) === '[object Date]';
    return isDate ? { path: '', why: 'is an invalid Date' } : undefined;
  }
  if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) {
    return undefined;
  }
  const isNamed = typeof value === 'number' || value === undefined;
  return { path: '', why: isNamed ? `is ${value}` : `is a ${typeof value}` };
}

function lossInside(value: object, parents: object[], isHandled?: IsHandled): Loss | undefined {
  const isArray = Array.isArray(value);
  const keys = isArray ? value.keys() : Object.keys(value);
  parents.push(value);
  for (const key of keys) {
    const item = (value as Readonly<Record<PropertyKey, unknown>>)[key];
    if (typeof item === 'string' || Number.isFinite(item)) continue;
    if (!isArray && item === undefined) continue;
    const loss = lossIn(item, parents, isHandled);
    if (loss === undefined) continue;
    return { ...loss, path: `${isArray ? `[${key}]` : `.${key}`}${loss.path}` };
  }
  parents.pop();
  return undefined;
}

function replaced(value: unknown): unknown {
  if (typeof value !== 'object' && typeof value !== 'bigint') return value;
  const { toJSON } = value as { readonly toJSON?: unknown };
  // A Buffer's `toJSON` doesn't count, because nobody wants bytes back as a list of numbers.
  if (typeof toJSON !== 'function' || ArrayBuffer.isView(value)) return value;
  return toJSON.call(value) as unknown;
}

/** Says why an object is more than its items or fields. Undefined for arrays and plain objects. */
export function unusableObject(value: object): string | undefined {
  if (Array.isArray(value)) return undefined;
  const prototype = Object.getPrototypeOf(value) as object | null;
  // Not compared with `Object.prototype`, because jest gives a test another one than Node.js has.
  if (prototype === null || Object.getPrototypeOf(prototype) === null)
    return isIterable(value) ? 'is an iterable whose items were not collected' : undefined;
  if (value instanceof ArrayBuffer || ArrayBuffer.isView(value))
    return 'is binary data, which is only supported as a top-level Uint8Array';
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (tag === 'Promise') return 'is a Promise that was not awaited';
  // The class of a generator has no name, but a tag.
  const name = prototype.constructor?.name || tag;
  return name === 'Object' ? 'is not a plain object' : `is an instance of ${name}`;
}

export function isIterable(value: object): boolean {
  return Symbol.asyncIterator in value || Symbol.iterator in value;
}
