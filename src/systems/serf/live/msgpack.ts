/**
 * MessagePack as memberlist and Serf write it: structs are maps with the names of their fields, and
 * text has no type of its own.
 *
 * The reader of `@msgpack/msgpack` isn't safe for remote input: it has no depth limit, and
 * allocates each list at its claimed length. It also doesn't say where a value ends.
 */
import { ByteWriter, type ByteReader } from '../../../core/index.ts';

export type Packable =
  | null
  | boolean
  | number
  | string
  | Uint8Array
  | readonly Packable[]
  | { readonly [field: string]: Packable };

export type Unpacked =
  | null
  | boolean
  | number
  | Uint8Array
  | readonly Unpacked[]
  | ReadonlyMap<string, Unpacked>;

/** Deeper values do not occur, and could exhaust the stack. */
const DEPTH_MAX = 8;

/** Encodes a message: a byte with its type, then its fields. */
export function struct(type: number, fields: Packable): Uint8Array {
  const to = new ByteWriter();
  to.u8(type);
  pack(fields, to);
  return to.copy();
}

/** Writes only forms that the oldest versions read, too: text and bytes are both `raw`. */
export function pack(value: Packable, to: ByteWriter): void {
  if (value === null) to.u8(0xc0);
  else if (typeof value === 'boolean') to.u8(value ? 0xc3 : 0xc2);
  else if (typeof value === 'number') packInteger(value, to);
  else if (typeof value === 'string') pack(Buffer.from(value), to);
  else if (value instanceof Uint8Array) {
    packLength(value.length, to, [0xa0, 32, 0xda]);
    to.bytes(value);
  } else if (Array.isArray(value)) {
    packLength(value.length, to, [0x90, 16, 0xdc]);
    for (const item of value) pack(item as Packable, to);
  } else {
    const entries = Object.entries(value);
    packLength(entries.length, to, [0x80, 16, 0xde]);
    for (const [name, field] of entries) {
      pack(name, to);
      pack(field, to);
    }
  }
}

/** Writes a length with the type: in one byte if it is below the limit, else in 3 or 5. */
function packLength(length: number, to: ByteWriter, [short, limit, long]: LengthForms): void {
  if (length < limit) return to.u8(short + length);
  to.u8(length < 0x10000 ? long : long + 1);
  if (length < 0x10000) to.u16(length);
  else to.u32(length);
}

type LengthForms = readonly [short: number, limit: number, long: number];

function packInteger(value: number, to: ByteWriter): void {
  if (value < 0x80) return to.u8(value);
  to.u8(value < 2 ** 32 ? 0xce : 0xcf);
  if (value >= 2 ** 32) to.u32(Math.floor(value / 2 ** 32));
  to.u32(value >>> 0);
}

/** Reads one value. Invalid input fails the reader. */
export function unpack(from: ByteReader, depth = 0): Unpacked {
  if (depth > DEPTH_MAX) from.fail();
  const type = from.u8();
  if (!from.ok) return null;
  if (type < 0x80) return type;
  if (type < 0x90) return unpackMap(from, type & 15, depth);
  if (type < 0xa0) return unpackList(from, type & 15, depth);
  if (type < 0xc0) return from.bytes(type & 31);
  if (type >= 0xe0) return type - 0x100;
  switch (type) {
    case 0xc0:
      return null;
    case 0xc2:
    case 0xc3:
      return type === 0xc3;
    case 0xc4:
    case 0xd9:
      return from.bytes(from.u8());
    case 0xc5:
    case 0xda:
      return from.bytes(from.u16());
    case 0xc6:
    case 0xdb:
      return from.bytes(from.u32());
    case 0xdc:
      return unpackList(from, from.u16(), depth);
    case 0xdd:
      return unpackList(from, from.u32(), depth);
    case 0xde:
      return unpackMap(from, from.u16(), depth);
    case 0xdf:
      return unpackMap(from, from.u32(), depth);
    default:
      return unpackNumber(from, type);
  }
}

function unpackNumber(from: ByteReader, type: number): Unpacked {
  const form = NUMBER_FORMS[type];
  if (form === undefined) {
    from.fail();
    return null;
  }
  const scratch = new DataView(new ArrayBuffer(8));
  for (let i = 0; i < form.bytes; i++) scratch.setUint8(i, from.u8());
  return Number(form.read(scratch));
}

interface NumberForm {
  readonly bytes: number;
  readonly read: (view: DataView) => number | bigint;
}

const NUMBER_FORMS: Readonly<Record<number, NumberForm>> = {
  0xca: { bytes: 4, read: (view) => view.getFloat32(0) },
  0xcb: { bytes: 8, read: (view) => view.getFloat64(0) },
  0xcc: { bytes: 1, read: (view) => view.getUint8(0) },
  0xcd: { bytes: 2, read: (view) => view.getUint16(0) },
  0xce: { bytes: 4, read: (view) => view.getUint32(0) },
  0xcf: { bytes: 8, read: (view) => view.getBigUint64(0) },
  0xd0: { bytes: 1, read: (view) => view.getInt8(0) },
  0xd1: { bytes: 2, read: (view) => view.getInt16(0) },
  0xd2: { bytes: 4, read: (view) => view.getInt32(0) },
  0xd3: { bytes: 8, read: (view) => view.getBigInt64(0) },
};

function unpackList(from: ByteReader, length: number, depth: number): Unpacked {
  const items: Unpacked[] = [];
  for (let left = length; left > 0 && from.ok; left--) items.push(unpack(from, depth + 1));
  return items;
}

function unpackMap(from: ByteReader, length: number, depth: number): Unpacked {
  const map = new Map<string, Unpacked>();
  for (let left = length; left > 0 && from.ok; left--) {
    const name = unpack(from, depth + 1);
    if (name instanceof Uint8Array) map.set(textOf(name), unpack(from, depth + 1));
    else from.fail();
  }
  return map;
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('utf8');
}

/** Fields of an unpacked struct. A missing field has the zero value of its type, as in Go. */
export class Struct {
  readonly #fields: ReadonlyMap<string, Unpacked>;

  constructor(value: Unpacked) {
    this.#fields = value instanceof Map ? value : new Map();
  }

  /** Reads a struct. Another value fails the reader. */
  static read(from: ByteReader): Struct {
    const value = unpack(from);
    if (!(value instanceof Map)) from.fail();
    return new Struct(value);
  }

  number(field: string): number {
    const value = this.#fields.get(field);
    return typeof value === 'number' ? value : 0;
  }

  bytes(field: string): Uint8Array {
    const value = this.#fields.get(field);
    return value instanceof Uint8Array ? value : new Uint8Array(0);
  }

  text(field: string): string {
    return textOf(this.bytes(field));
  }

  flag(field: string): boolean {
    return this.#fields.get(field) === true;
  }

  list(field: string): readonly Unpacked[] {
    const value = this.#fields.get(field);
    return Array.isArray(value) ? value : [];
  }

  struct(field: string): Struct {
    return new Struct(this.#fields.get(field) ?? null);
  }

  /** Keys of a field that is a map. */
  keys(field: string): readonly string[] {
    const value = this.#fields.get(field);
    return value instanceof Map ? [...value.keys()] : [];
  }
}
