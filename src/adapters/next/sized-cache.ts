import { LRUCache } from 'lru-cache/raw';

/** Returns a map that evicts by estimated bytes. A value above the limit only deletes its key. */
export function sizedCache<V extends {}>(bytesMax: number): LRUCache<string, V> {
  return new LRUCache<string, V>({
    maxSize: Math.max(1, bytesMax), // The library refuses 0, and no entry fits into one byte.
    sizeCalculation: (value, key) => key.length + estimateBytes(value),
  });
}

function estimateBytes(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return FIELD_BYTES + value.length;
  if (typeof value !== 'object' || value === null) return FIELD_BYTES;
  const parts: unknown[] = value instanceof Map ? [...value] : Object.values(value);
  return parts.reduce<number>((sum, part) => sum + estimateBytes(part), FIELD_BYTES);
}

/** A pointer and the header of an object in V8. */
const FIELD_BYTES = 32;
