/** Paths of all keys. Elements of an array share one path. */
export function keysOf(value: unknown, path = ''): string[] {
  if (typeof value !== 'object' || value === null) return [path];
  const entries = Object.entries(value);
  return entries.flatMap(([key, of]) => keysOf(of, Array.isArray(value) ? path : `${path}.${key}`));
}
