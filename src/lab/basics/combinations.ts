/** Returns all combinations of the values of each key. The last key changes fastest. */
export function combinations<T extends object>(values: {
  readonly [K in keyof T]: readonly T[K][];
}): T[] {
  let all: object[] = [{}];
  for (const [key, choices] of Object.entries(values)) {
    all = all.flatMap((one) => (choices as unknown[]).map((choice) => ({ ...one, [key]: choice })));
  }
  return all as T[];
}
