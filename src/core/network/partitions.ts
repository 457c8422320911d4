/** `drop`: packets are lost. `reject`: a firewall refuses them, as if the port were closed. */
export type CutMode = 'drop' | 'reject';

interface PartitionRule<Place> {
  readonly stops: (from: Place, to: Place) => boolean;
  readonly mode: CutMode;
}

/** Group of all places that are in no listed group. */
const REST = -1;

/** Named partitions: each separates groups, stops one direction, or separates single pairs. */
export class Partitions<Place> {
  readonly #rules = new Map<string, PartitionRule<Place>>();

  get size(): number {
    return this.#rules.size;
  }

  /** Separates the groups from one another and from the rest; replaces a cut of the same name. */
  cut(name: string, groups: readonly (readonly Place[])[], mode: CutMode): void {
    const group = new Map<Place, number>();
    for (const [i, places] of groups.entries()) for (const place of places) group.set(place, i);
    const stops = (from: Place, to: Place): boolean =>
      (group.get(from) ?? REST) !== (group.get(to) ?? REST);
    this.#rules.set(name, { stops, mode });
  }

  /** Stops traffic from the first places to the second. The other direction stays open. */
  cutOneWay(name: string, from: readonly Place[], to: readonly Place[], mode: CutMode): void {
    const senders = new Set(from);
    const receivers = new Set(to);
    const stops = (a: Place, b: Place): boolean => senders.has(a) && receivers.has(b);
    this.#rules.set(name, { stops, mode });
  }

  /** Stops traffic between the two places of each pair, in both directions. */
  cutPairs(name: string, pairs: readonly (readonly [Place, Place])[], mode: CutMode): void {
    const partners = new Map<Place, Set<Place>>();
    const separate = (a: Place, b: Place): void => {
      partners.set(a, (partners.get(a) ?? new Set<Place>()).add(b));
    };
    for (const [a, b] of pairs) {
      separate(a, b);
      separate(b, a);
    }
    const stops = (a: Place, b: Place): boolean => partners.get(a)?.has(b) ?? false;
    this.#rules.set(name, { stops, mode });
  }

  /** Removes one partition, or all. */
  heal(name?: string): void {
    if (name === undefined) this.#rules.clear();
    else this.#rules.delete(name);
  }

  /** Returns undefined if traffic passes. `drop` wins over `reject`. */
  between(from: Place, to: Place): CutMode | undefined {
    let found: CutMode | undefined;
    for (const { stops, mode } of this.#rules.values()) {
      if (!stops(from, to)) continue;
      if (mode === 'drop') return mode;
      found = mode;
    }
    return found;
  }
}
