import { nearestName } from '../../core/setting-text.ts';
import { FieldError, type FieldPath } from './field-error.ts';

/** Stands for all nodes, unless a node has this name. */
const ALL = 'all';

const RANGE = /^(.*?)(\d+)\.\.(.*?)(\d+)$/;

/** Nodes of a scenario. Finds those that a fault names. */
export class NodeNames {
  readonly #names: readonly string[];
  readonly #known: ReadonlySet<string>;

  constructor(names: readonly string[]) {
    this.#names = names;
    this.#known = new Set(names);
  }

  /**
   * Returns the names that a text or a list of texts stands for.
   *
   * @throws FieldError if one of them is unknown
   */
  select(given: unknown, path: FieldPath): readonly string[] {
    if (Array.isArray(given)) {
      return given.flatMap((item: unknown, i) => this.select(item, [...path, i]));
    }
    const text = String(given);
    if (this.#known.has(text)) return [text];
    if (text === ALL) return this.#names;
    const names = rangeOf(text, this.#names.length) ?? [text];
    const unknown = names.find((name) => !this.#known.has(name));
    if (unknown === undefined) return names;
    throw new FieldError(path, `there is no node "${unknown}": ${this.#advice(unknown)}`);
  }

  #advice(name: string): string {
    const all = this.#names;
    const nearest = all.length > NEAREST_MAX ? undefined : nearestName(name, all);
    const known = `the nodes are ${all[0]} to ${all.at(-1)} (${all.length} in total)`;
    const isNumbered = /\d$/.test(name);
    return nearest === undefined || isNumbered ? known : `did you mean ${nearest}?`;
  }
}

/** Comparing a name with more others takes seconds. */
const NEAREST_MAX = 1_000;

/**
 * Returns the names of a range such as `n0..n9`, or undefined for another text. A range of more
 * than `countMax` names ends after one more.
 */
export function rangeOf(text: string, countMax: number): string[] | undefined {
  const [, prefix = '', first, otherPrefix, last] = RANGE.exec(text) ?? [];
  if (first === undefined || (otherPrefix !== prefix && otherPrefix !== '')) return undefined;
  const count = Math.min(Number(last) - Number(first), countMax) + 1;
  if (count < 1) return undefined;
  return Array.from({ length: count }, (_, i) => `${prefix}${Number(first) + i}`);
}
