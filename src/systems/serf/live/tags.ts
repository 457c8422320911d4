/** Tags of Serf in the data that memberlist keeps for each member. */
import { ByteReader } from '../../../core/index.ts';
import { struct, textOf, unpack } from './msgpack.ts';

/** Marks tags. Without it, the data is the role, as in the first versions of Serf. */
const MAGIC = 255;

export function decodeTags(meta: Uint8Array): Record<string, string> {
  if (meta.length === 0) return {};
  if (meta[0] !== MAGIC) return { role: textOf(meta) };
  const tags = unpack(new ByteReader(meta, 1));
  if (!(tags instanceof Map)) return {};
  const texts = [...tags].flatMap(([key, value]) =>
    value instanceof Uint8Array ? [[key, textOf(value)] as const] : [],
  );
  return Object.fromEntries(texts);
}

export function encodeTags(tags: Readonly<Record<string, string>>): Uint8Array {
  return struct(MAGIC, tags);
}
