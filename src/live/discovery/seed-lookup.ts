/** The latest answer for all seeds. One lookup runs at a time, because it blocks a thread. */
import { withoutStream, type Address } from '../../core/index.ts';
import type { ResolvedSeeds, UnresolvedSeed } from '../../cluster/platform.ts';
import type { Seeds } from './seeds.ts';

export class SeedLookup {
  /** The seeds as the user wrote them, for people. */
  readonly names: string;
  readonly now: () => number;
  /** Sorted. A seed that fails keeps its addresses. */
  addresses: readonly Address[] = [];
  /** Why the last answer is empty or partial. */
  failure: string | undefined;
  /** Time at which the last finished lookup began. */
  askedMs = -Infinity;
  /** Duration of that lookup. */
  tookMs = 0;
  /** Called after each lookup. */
  onAnswer: () => void = () => {};
  readonly #texts: readonly string[];
  readonly #seeds: Seeds;
  /** Each address without `tcp://`. */
  #places: ReadonlySet<Address> = new Set();
  #unresolved: readonly UnresolvedSeed[] = [];
  #running: Promise<void> | undefined;

  constructor(texts: readonly string[], seeds: Seeds, now = (): number => performance.now()) {
    this.#texts = texts;
    this.#seeds = seeds;
    this.names = texts.join(', ');
    this.now = now;
  }

  /** @param place an address without `tcp://` */
  shows(place: Address): boolean {
    return this.#places.has(place);
  }

  /** Never rejects. */
  async refresh(): Promise<void> {
    this.#running ??= this.#lookUp().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Refreshes all seeds, and returns the answer for one of them. */
  async resolve(seed: string): Promise<ResolvedSeeds> {
    await this.refresh();
    const unresolved = this.#unresolved.filter((one) => one.seed === seed);
    return { addresses: this.#seeds.lastKnown([seed]), unresolved };
  }

  async #lookUp(): Promise<void> {
    const askedMs = this.now();
    const unresolved: UnresolvedSeed[] = [];
    for (const seed of this.#texts) {
      const { why, hasFailed } = await this.#seeds.resolveOne(seed);
      if (why !== undefined) unresolved.push({ seed, why, hasFailed });
    }
    const addresses = this.#seeds.lastKnown(this.#texts).sort();
    this.addresses = addresses;
    this.#places = new Set(addresses.map(withoutStream));
    this.#unresolved = unresolved;
    this.failure = unresolved[0] && `${unresolved[0].seed} ${unresolved[0].why}`;
    this.askedMs = askedMs;
    this.tookMs = this.now() - askedMs;
    this.onAnswer();
  }
}
