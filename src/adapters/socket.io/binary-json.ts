/**
 * JSON with binary values: the length of the text, the text, then all binary values.
 *
 * In the text, a binary value is a string of `MARK` and its length. Other strings that start with
 * `MARK` get a second one.
 */

/** @throws TypeError or RangeError for a cycle or a BigInt */
export function encodeBinaryJson(root: object): Buffer {
  const binaries: Uint8Array[] = [];
  const json = JSON.stringify(root, (_, value: unknown) => {
    if (typeof value === 'string') return value.startsWith(MARK) ? MARK + value : value;
    const view = value instanceof ArrayBuffer ? new Uint8Array(value) : value;
    if (!ArrayBuffer.isView(view)) return withoutBuffers(value);
    binaries.push(plainBytes(view));
    return MARK + view.byteLength;
  });
  const text = Buffer.from(json);
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(text.length);
  return Buffer.concat([length, text, ...binaries]);
}

/** Returns binary values as Buffers, and undefined for invalid input. */
export function decodeBinaryJson(bytes: Buffer): unknown {
  let offset = LENGTH_BYTES;
  const take = (length: number): Buffer => {
    if (!(length >= 0 && offset + length <= bytes.length)) throw new RangeError('invalid length');
    return bytes.subarray(offset, (offset += length));
  };
  try {
    return JSON.parse(take(bytes.readUInt32BE()).toString(), (_, value: unknown) => {
      if (typeof value !== 'string' || !value.startsWith(MARK)) return value;
      const rest = value.slice(1);
      return rest.startsWith(MARK) ? rest : take(Number(rest));
    });
  } catch {
    return undefined;
  }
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

const MARK = '\0';
/** An unsigned 32-bit number. */
const LENGTH_BYTES = 4;
