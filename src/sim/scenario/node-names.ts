import { nearestName, parseShare } from '../../core/setting-text.ts';
import { fail, FieldError, type FieldPath } from './field-error.ts';

/** Stands for all nodes, unless a node has this name. */
const ALL = 'all';

const RANGE = /^(.*?)(\d+)\.\.(.*?)(\d+)$/;

/** Returns the nodes for a share from 0 to 1. */
export type PickShare = (share: number, path: FieldPath) => readonly string[];

/** True for a text such as `10%`. */
export function isShare(given: unknown): boolean {
  return typeof given === 'string' && /[%％]\s*$/.test(given) && parseShare(given) !== undefined;
}

/** Hands out the nodes in this order, so that shares don't overlap. Only 0% gets none. */
export function sharePicker(order: readonly string[]): PickShare {
  let [total, taken] = [0, 0];
  return (share, path) => {
    total += share;
    if (total > 1 + ROUNDING)
      throw new FieldError(path, 'the shares of this entry add up to more than 100%');
    const first = taken;
    taken = Math.max(first + Math.sign(share), Math.round(total * order.length));
    return order.slice(first, taken);
  };
}

/** Covers the rounding errors in a sum of shares. */
const ROUNDING = 1e-9;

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
   * @param pick without it, shares aren't allowed
   * @throws FieldError if one of them is unknown
   */
  select(given: unknown, path: FieldPath, pick?: PickShare): readonly string[] {
    if (Array.isArray(given)) {
      return given.flatMap((item: unknown, i) => this.select(item, [...path, i], pick));
    }
    const text = String(given);
    if (this.#known.has(text)) return [text];
    if (text === ALL) return this.#names;
    if (pick !== undefined && isShare(text)) {
      const share = parseShare(text)!;
      return share >= 0 && share <= 1
        ? pick(share, path)
        : fail(path, 'a share from 0% to 100%', text);
    }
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
