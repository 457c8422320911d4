import type { Reader } from './bytes.ts';

/** Returns the value with this index. Fails the reader if there is none. */
export function decodeChoice<T>(table: readonly T[], number: number, from: Reader): T {
  const chosen = table[number];
  if (chosen === undefined) from.fail();
  return chosen ?? (table[0] as T);
}
