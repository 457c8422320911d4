import type { Flaw, Views } from './views.ts';

interface Write {
  readonly node: string;
  readonly key: string;
  readonly value: string;
  readonly atMs: number;
}

/** The writes of a run. Replicas that have all dropped one agree, but are wrong, too. */
export class OwnWrites {
  readonly #all: Write[] = [];
  /** Writes of instances that still run, each with the JSON that it has replaced there. */
  readonly #owed = new Map<Write, string | undefined>();

  /** Call it before the node gets the write. */
  add({ running }: Views, write: Write): void {
    this.#all.push(write);
    this.#owed.set(write, running.get(write.node)?.values?.get(write.key));
  }

  /** A node that ends may take its writes with it. */
  excuse(node: string): void {
    for (const write of this.#owed.keys()) if (write.node === node) this.#owed.delete(write);
  }

  flawIn({ running }: Views): Flaw | undefined {
    for (const [{ atMs, key, node }, replaced] of this.#owed) {
      const value = running.get(node)?.values?.get(key);
      if (value === undefined) return { type: 'lost', node, key, value };
      if (value !== replaced) continue;
      const sources = this.#all.filter(
        (one) => one.key === key && JSON.stringify(one.value) === value,
      );
      // A value that was written twice, or in the same millisecond, may rightly win.
      if (sources.length === 1 && sources[0]!.atMs < atMs - 1)
        return { type: 'stale', node, key, value };
    }
    return undefined;
  }
}
