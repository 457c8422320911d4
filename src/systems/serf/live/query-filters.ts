/** Filters of Serf's queries: by name, or by a regular expression for a tag. */
import { ByteReader } from '../../../core/index.ts';
import { Struct, textOf, unpack, type Unpacked } from './msgpack.ts';

const NAMES = 0;

export function matchesFilters(
  filters: readonly Unpacked[],
  member: { readonly name: string; readonly tags: Readonly<Record<string, string>> },
): boolean {
  return filters.every((filter) => {
    if (!(filter instanceof Uint8Array)) return false;
    const content = unpack(new ByteReader(filter, 1));
    if (filter[0] === NAMES) {
      const names = Array.isArray(content) ? content : [];
      return names.some((name) => name instanceof Uint8Array && textOf(name) === member.name);
    }
    const tag = new Struct(content);
    const value = member.tags[tag.text('Tag')] ?? '';
    return patternOf(tag.text('Expr'))?.test(value) === true;
  });
}

/**
 * Returns undefined for a pattern that could take long. Unlike those of Go, regular expressions of
 * JavaScript can take exponential time, and any member can send them.
 */
function patternOf(expression: string): RegExp | undefined {
  const repeats = expression.match(/[*+?{]/g)?.length ?? 0;
  if (repeats > REPEATS_MAX || /[()]|\\\d/.test(expression)) return undefined;
  try {
    return new RegExp(expression, 'u');
  } catch {
    return undefined;
  }
}

const REPEATS_MAX = 2;
