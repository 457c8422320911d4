/** Resolves with the next event of this type. */
export async function nextEvent<T extends string, E>(
  source: { once(type: T, listener: (event: E) => void): unknown },
  type: T,
): Promise<E> {
  return new Promise((resolve) => {
    source.once(type, resolve);
  });
}
