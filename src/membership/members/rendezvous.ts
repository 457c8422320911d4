/**
 * Rendezvous hashing (Thaler and Ravishankar 1996): each member has a score for each key, and the
 * highest wins. If a member is added or removed, only its own keys move.
 *
 * With weights, a score is weight / -ln(hash), with the hash between 0 and 1. A member then wins in
 * proportion to its weight, and equal weights give the same order as none.
 *
 * The scores never change between releases, because all members must agree on them.
 */
import { hashText, ln, mix32 } from '../../core/index.ts';

export class Rendezvous<M extends { readonly name: string }> {
  readonly #members: readonly M[];
  #sorted: readonly M[] | undefined;
  readonly #seed: number;
  readonly #hashes: Uint32Array;
  /** Undefined if all are equal, which saves the logarithms. */
  readonly #weights: readonly number[] | undefined;

  /** @param name selects one of many independent distributions */
  constructor(name: string, members: readonly M[], weightOf?: (member: M) => number) {
    this.#members = [...members];
    this.#seed = hashText(name);
    this.#hashes = new Uint32Array(members.map((member) => hashText(member.name)));
    const weights = weightOf && members.map(weightOf);
    this.#weights = weights?.some((weight) => weight !== weights[0]) ? weights : undefined;
  }

  /** Sorted by name, on demand: a ring is rebuilt after each change, and lookups need no order. */
  get members(): readonly M[] {
    return (this.#sorted ??= this.#members.toSorted(byName));
  }

  first(key: string): M | undefined {
    const keyHash = hashText(key, this.#seed);
    let best = 0;
    let bestScore = -1;
    for (let i = 0; i < this.#hashes.length; i++) {
      const score = this.#score(i, keyHash);
      if (score < bestScore) continue;
      if (score === bestScore && byName(this.#members[i]!, this.#members[best]!) > 0) continue;
      best = i;
      bestScore = score;
    }
    return this.#members[best];
  }

  /** The `count` members with the highest scores, highest first. */
  ranked(key: string, count = Infinity): M[] {
    const keyHash = hashText(key, this.#seed);
    const best: { readonly member: M; readonly score: number }[] = [];
    const trim = (): unknown =>
      best.sort((a, b) => b.score - a.score || byName(a.member, b.member)).splice(count);
    let scoreMin = -1;
    for (let i = 0; i < this.#hashes.length; i++) {
      const score = this.#score(i, keyHash);
      if (score < scoreMin) continue;
      if (best.push({ member: this.#members[i]!, score }) < 2 * count) continue;
      trim();
      scoreMin = best.at(-1)?.score ?? Infinity;
    }
    trim();
    return best.map(({ member }) => member);
  }

  #score(index: number, keyHash: number): number {
    const hash = mix32(this.#hashes[index]! ^ keyHash);
    return this.#weights === undefined ? hash : this.#weights[index]! / -ln((hash + 0.5) / 2 ** 32);
  }
}

/** Also breaks ties between scores. */
function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1;
}
