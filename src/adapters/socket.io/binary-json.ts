/**
 * JSON with binary values: the length of the text, the text, then all binary values.
 *
 * In the text, a binary value is a string of `MARK` and its length. Other strings that start with
 * `MARK` get a second one.
 */

export interface BinaryJson {
  readonly json: string;
  /** Not copied. */
  readonly binaries: readonly Uint8Array[];
}

/** @throws TypeError or RangeError for a cycle or a BigInt */
export function toBinaryJson(root: object): BinaryJson {
  const binaries: Uint8Array[] = [];
  const replace = (_: string, value: unknown): unknown => {
    if (typeof value === 'string') return value.startsWith(MARK) ? MARK + value : value;
    const view = value instanceof ArrayBuffer ? new Uint8Array(value) : value;
    if (!ArrayBuffer.isView(view)) return withoutBuffers(value);
    binaries.push(plainBytes(view));
    return MARK + view.byteLength;
  };
  return { json: JSON.stringify(root, needsReplacer(root) ? replace : undefined), binaries };
}

export function encodeBinaryJson({ json, binaries }: BinaryJson): Buffer {
  const text = Buffer.from(LENGTH_SPACE + json);
  text.writeUInt32BE(text.length - LENGTH_BYTES);
  return binaries.length === 0 ? text : Buffer.concat([text, ...binaries]);
}

/** Returns binary values as Buffers, and undefined for invalid input. */
export function decodeBinaryJson(bytes: Buffer): unknown {
  const end = bytes.length < LENGTH_BYTES ? Infinity : LENGTH_BYTES + bytes.readUInt32BE();
  if (end > bytes.length) return undefined;
  return parseBinaryJson(bytes.toString('utf8', LENGTH_BYTES, end), bytes.subarray(end));
}

/** Like `decodeBinaryJson`, for a text and its joined binary values. */
export function parseBinaryJson(json: string, binaries: Buffer = NO_BYTES): unknown {
  let offset = 0;
  const revive = (_: string, value: unknown): unknown => {
    if (typeof value !== 'string' || !value.startsWith(MARK)) return value;
    const rest = value.slice(1);
    if (rest.startsWith(MARK)) return rest;
    const end = offset + Number(rest);
    if (!(end >= offset && end <= binaries.length)) throw new RangeError('invalid length');
    return binaries.subarray(offset, (offset = end));
  };
  try {
    return JSON.parse(json, json.includes(MARK_IN_JSON) ? revive : undefined);
  } catch {
    return undefined;
  }
}

/** Looking first is worth it, because JSON is several times slower with a replacer or a reviver. */
function needsReplacer(value: unknown): boolean {
  if (typeof value === 'string') return value.startsWith(MARK);
  if (typeof value !== 'object' || value === null) return false;
  const fields = value as Readonly<Record<string, unknown>>;
  if (fields['toJSON'] !== undefined) return fields['toJSON'] !== Date.prototype.toJSON;
  if (Array.isArray(value)) return value.some(needsReplacer);
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return true;
  for (const key in fields) if (needsReplacer(fields[key])) return true;
  return false;
}

/** Replaces the Buffers among the fields, because their `toJSON` runs before a replacer. */
function withoutBuffers(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (!Object.values(value).some((field) => Buffer.isBuffer(field))) return value;
  if (Array.isArray(value)) return value.map(plainField);
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, plainField(field)]));
}

function plainField(field: unknown): unknown {
  return Buffer.isBuffer(field) ? plainBytes(field) : field;
}

function plainBytes({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

const NO_BYTES = Buffer.alloc(0);
const MARK = '\0';
const MARK_IN_JSON = String.raw`\u0000`;
/** An unsigned 32-bit number. */
const LENGTH_BYTES = 4;
const LENGTH_SPACE = ' '.repeat(LENGTH_BYTES);
