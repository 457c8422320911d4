/** Codecs from a description of the fields, for designs that only simulations run. */
import {
  ANYONE,
  NODE_ID_BYTES,
  addressBytes,
  decodeChoice,
  readAddress,
  readNodeId,
  textBytes,
  varintBytes,
  writeAddress,
  writeNodeId,
} from '../core/index.ts';
import type { Address, Book, Codec, Peer, Reader, Writer } from '../core/index.ts';

/** memberlist's limit. The other systems have similar ones. */
export const TCP_MESSAGE_BYTES_MAX = 20 * 1024 * 1024;

/** One value on the wire. `read` fails the reader if the value is invalid. */
export interface WireField<T> {
  bytes(value: T, book: Book): number;
  write(value: T, to: Writer, book: Book): void;
  read(from: Reader, book: Book): T;
}

/** An integer from 0 to 2^53 − 1. */
export const integer: WireField<number> = {
  bytes: varintBytes,
  write: (value, to) => to.varint(value),
  read: (from) => from.varint(),
};

export const address: WireField<Address> = {
  bytes: addressBytes,
  write: (value, to) => writeAddress(to, value),
  read: readAddress,
};

/** Address and nodeId of an instance. */
export const route: WireField<Peer> = {
  bytes: (peer, book) => addressBytes(book.addressOf(peer)) + NODE_ID_BYTES,
  write(peer, to, book) {
    writeAddress(to, book.addressOf(peer));
    writeNodeId(to, book.nodeIdOf(peer));
  },
  read(from, book) {
    const at = readAddress(from);
    const nodeId = readNodeId(from);
    if (nodeId === ANYONE) from.fail();
    return from.ok ? book.peer(at, nodeId) : -1;
  },
};

export function text(bytesMin: number, bytesMax: number): WireField<string> {
  return {
    bytes: (value) => varintBytes(textBytes(value)) + textBytes(value),
    write: (value, to) => to.text(value),
    read(from) {
      const value = from.text(bytesMax);
      if (textBytes(value) < bytesMin) from.fail();
      return value;
    },
  };
}

export function fixedBytes(length: number): WireField<Uint8Array> {
  return {
    bytes: () => length,
    write: (value, to) => to.bytes(value),
    read: (from) => from.bytes(length).slice(),
  };
}

export function bytesUpTo(lengthMax: number): WireField<Uint8Array> {
  return {
    bytes: (value) => varintBytes(value.length) + value.length,
    write(value, to) {
      to.varint(value.length);
      to.bytes(value);
    },
    read(from) {
      const length = from.varint();
      if (length > lengthMax) from.fail();
      return from.bytes(length).slice();
    },
  };
}

export function oneOf<T>(...values: readonly T[]): WireField<T> {
  return {
    bytes: () => 1,
    write: (value, to) => to.u8(values.indexOf(value)),
    read: (from) => decodeChoice(values, from.u8(), from),
  };
}

export function optional<T>(field: WireField<T>): WireField<T | undefined> {
  return {
    bytes: (value, book) => 1 + (value === undefined ? 0 : field.bytes(value, book)),
    write(value, to, book) {
      to.u8(value === undefined ? 0 : 1);
      if (value !== undefined) field.write(value, to, book);
    },
    read(from, book) {
      const flag = from.u8();
      if (flag > 1) from.fail();
      return flag === 1 ? field.read(from, book) : undefined;
    },
  };
}

export function list<T>(field: WireField<T>): WireField<readonly T[]> {
  return {
    bytes(values, book) {
      let bytes = varintBytes(values.length);
      for (const value of values) bytes += field.bytes(value, book);
      return bytes;
    },
    write(values, to, book) {
      to.varint(values.length);
      for (const value of values) field.write(value, to, book);
    },
    read(from, book) {
      const values: T[] = [];
      for (let left = from.varint(); left > 0 && from.ok; left--)
        values.push(field.read(from, book));
      return values;
    },
  };
}

export function setOf<T>(field: WireField<T>): WireField<ReadonlySet<T>> {
  const values = list(field);
  return {
    bytes: (set, book) => values.bytes([...set], book),
    write: (set, to, book) => values.write([...set], to, book),
    read: (from, book) => new Set(values.read(from, book)),
  };
}

export function mapOf<K, V>(key: WireField<K>, value: WireField<V>): WireField<ReadonlyMap<K, V>> {
  const entries = list(record<{ readonly key: K; readonly value: V }>({ key, value }));
  const pairs = (map: ReadonlyMap<K, V>) =>
    [...map].map(([one, other]) => ({ key: one, value: other }));
  return {
    bytes: (map, book) => entries.bytes(pairs(map), book),
    write: (map, to, book) => entries.write(pairs(map), to, book),
    read: (from, book) =>
      new Map(entries.read(from, book).map((entry) => [entry.key, entry.value])),
  };
}

/** An object with these fields, in this order. */
export function record<T extends object>(fields: {
  readonly [K in keyof T]: WireField<T[K]>;
}): WireField<T> {
  const entries = Object.entries(fields) as [keyof T, WireField<T[keyof T]>][];
  return {
    bytes: (value, book) =>
      entries.reduce((sum, [key, field]) => sum + field.bytes(value[key], book), 0),
    write(value, to, book) {
      for (const [key, field] of entries) field.write(value[key], to, book);
    },
    read: (from, book) =>
      Object.fromEntries(entries.map(([key, field]) => [key, field.read(from, book)])) as T,
  };
}

/** The members of a union that can have this type. */
type OfType<M, T> = M extends { readonly type: infer U } ? (T extends U ? M : never) : never;

type FieldsOf<M> = { readonly [K in Exclude<keyof M, 'type'>]: WireField<M[K]> };

/** A union of objects that differ in their `type`. Each description has the other fields. */
export function byType<M extends { readonly type: string }>(kinds: {
  readonly [T in M['type']]: FieldsOf<OfType<M, T>>;
}): WireField<M> {
  const types = Object.keys(kinds) as M['type'][];
  const fields = types.map((type) => record<M>(kinds[type] as never));
  return {
    bytes: (message, book) => 1 + fields[types.indexOf(message.type)]!.bytes(message, book),
    write(message, to, book) {
      const index = types.indexOf(message.type);
      to.u8(index);
      fields[index]!.write(message, to, book);
    },
    read(from, book) {
      const index = from.u8();
      if (index >= types.length) from.fail();
      return Object.assign({ type: types[index] }, fields[index]?.read(from, book)) as M;
    },
  };
}

/**
 * Makes the codec of a design.
 *
 * @param moreBytes size of what the real system sends in addition
 */
export function codecOf<M>(
  field: WireField<M>,
  moreBytes: (message: M) => number = () => 0,
): (book: Book) => Codec<M> {
  return (book) => ({
    sizeOf: (message) => field.bytes(message, book) + moreBytes(message),
    encode: (message, to, routes) => field.write(message, to, routes),
    decode(from, routes) {
      const message = field.read(from, routes);
      return from.ok && from.left === 0 ? message : undefined;
    },
  });
}
