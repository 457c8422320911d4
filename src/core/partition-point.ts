/**
 * Binary search, as in C++ and Rust: returns the index of the first item for which `isBefore` is
 * false, or the length if there is none. All items for which it's true must come first.
 */
export function partitionPoint<T>(items: ArrayLike<T>, isBefore: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
