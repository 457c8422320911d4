/** Consistent hashing: each node has several positions on a ring of 2^32. */
import { hashText } from '../../core/index.ts';

export class HashRing {
  readonly #tokens: readonly (readonly [position: number, name: string])[];

  constructor(names: Iterable<string>, virtualNodes: number) {
    const tokens = [...names].flatMap((name) =>
      Array.from({ length: virtualNodes }, (_, i) => [hashText(`${name}#${i}`), name] as const),
    );
    this.#tokens = tokens.sort(([a, x], [b, y]) => a - b || (x < y ? -1 : 1));
  }

  /** All nodes in the order in which the ring has them after the key. The first ones store it. */
  nodesFor(key: string): string[] {
    const position = hashText(key);
    const next = this.#tokens.findIndex(([token]) => token >= position);
    const start = Math.max(0, next);
    return [
      ...new Set(
        [...this.#tokens.slice(start), ...this.#tokens.slice(0, start)].map(([, name]) => name),
      ),
    ];
  }
}
