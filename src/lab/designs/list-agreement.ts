/** Summaries of the member lists of numbered nodes. */
export interface ListSummaries {
  live(node: number): number;
  checksum(node: number): number;
}

/**
 * Returns a check that `nodes` list exactly each other. Each node lists its own newest version, so
 * equal checksums and the right length are enough.
 *
 * A check starts where the previous one failed, so it usually reads only two lists.
 */
export function listAgreement(lists: ListSummaries): (nodes: readonly number[]) => boolean {
  let at = 0;
  return (nodes) => {
    const { length } = nodes;
    if (length === 0) return true;
    const checksum = lists.checksum(nodes[0]!);
    for (let left = length; left > 0; left--, at++) {
      const node = nodes[(at %= length)]!;
      if (lists.live(node) !== length || lists.checksum(node) !== checksum) return false;
    }
    return true;
  };
}

export function nodesBetween(first: number, end: number): number[] {
  return Array.from({ length: end - first }, (_, i) => first + i);
}
