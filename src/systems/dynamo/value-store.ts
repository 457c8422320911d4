/** Values with their versions, and a Merkle tree over the keys. */
import { hashText, mix32 } from '../../core/index.ts';
import { compareClocks } from '../vector-clock.ts';
import type { ValueVersion } from './messages.ts';

const BRANCHES = 16;
/** Number of hexadecimal digits of a key's hash that lead to its leaf. */
export const TREE_DEPTH = 3;

export class ValueStore {
  readonly #versions = new Map<string, readonly ValueVersion[]>();

  get(key: string): readonly ValueVersion[] {
    return this.#versions.get(key) ?? [];
  }

  /** Adds a version, and removes those that it replaces. */
  add(version: ValueVersion): void {
    this.#versions.set(version.key, newest([...this.get(version.key), version]));
  }

  /** Hashes of the subtrees below a node of the tree, of the keys that `isShared` accepts. */
  hashesBelow(path: readonly number[], isShared: (key: string) => boolean): number[] {
    const hashes = Array.from({ length: BRANCHES }, () => 0);
    for (const [key, versions] of this.#versions) {
      const keyPath = pathOf(key);
      if (path.some((branch, i) => branch !== keyPath[i]) || !isShared(key)) continue;
      const branch = keyPath[path.length]!;
      for (const { clock } of versions) {
        const text = [...clock].map(([node, count]) => `${node}=${count}`).sort();
        hashes[branch] = (hashes[branch]! + mix32(hashText(`${key} ${text.join()}`))) >>> 0;
      }
    }
    return hashes;
  }

  versionsBelow(path: readonly number[], isShared: (key: string) => boolean): ValueVersion[] {
    return [...this.#versions]
      .filter(([key]) => path.every((branch, i) => branch === pathOf(key)[i]) && isShared(key))
      .flatMap(([, versions]) => versions);
  }
}

/** The versions that no other one replaces. */
export function newest(versions: readonly ValueVersion[]): readonly ValueVersion[] {
  return versions.filter(({ clock }, i) =>
    versions.every((other, j) => {
      const order = compareClocks(clock, other.clock);
      return order !== 'before' && (order !== 'same' || j >= i);
    }),
  );
}

function pathOf(key: string): number[] {
  const hash = mix32(hashText(key)) >>> 0;
  return Array.from({ length: TREE_DEPTH }, (_, i) => (hash >>> (4 * i)) % BRANCHES);
}
