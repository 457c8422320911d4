/** The minimums that an operator states with `--expect`, because no observer can know them. */
import { UsageError } from '../../../core/index.ts';
import { isLive } from '../../../membership/api/member.ts';
import { has, type Tagged } from './common-tags.ts';
import type { ExpectedCount, KnownMember, Minimum } from './facts.ts';
import { nameText } from './phrases.ts';

/**
 * Parses texts such as `3` and `role=db:1`.
 *
 * @param option names the texts in an error
 * @throws UsageError BAD_OPTION
 */
export function parseMinimums(texts: readonly string[], option = 'expect'): Minimum[] {
  const refusal = (problem: string): Error => new UsageError('BAD_OPTION', `${option}: ${problem}`);
  if (texts.length > MINIMUMS_MAX) throw refusal(`pass at most ${MINIMUMS_MAX} minimums`);
  if (expectQuery(texts).toString().length > QUERY_LENGTH_MAX)
    throw refusal(`the minimums exceed the limit of ${QUERY_LENGTH_MAX} bytes in a URL`);
  return texts.map((text) => {
    const minimum = parseMinimum(text.trim());
    if (typeof minimum !== 'string') return minimum;
    throw refusal(`"${nameText(text)}" ${minimum}: write 3 or role=db:1`);
  });
}

/** The parameters for `GET /v1/status`, and for the dashboard's address. */
export function expectQuery(texts: readonly string[]): URLSearchParams {
  return new URLSearchParams(texts.map((text): [string, string] => ['expect', text]));
}

export function countExpected(
  members: readonly KnownMember[],
  minimums: readonly Minimum[],
): ExpectedCount[] {
  const live = members.filter(isLive);
  return minimums.map((each) => ({
    ...each,
    running: live.filter((member) => covers(each, member)).length,
  }));
}

export function isShort({ minimum, running }: ExpectedCount): boolean {
  return running < minimum;
}

/** True if some minimum covers the member, and all that do are met. */
export function isDispensable(member: Tagged, expected: readonly ExpectedCount[]): boolean {
  const covering = expected.filter((each) => covers(each, member));
  return covering.length > 0 && !covering.some(isShort);
}

function covers({ tag }: Minimum, member: Tagged): boolean {
  return tag === null || has(tag)(member);
}

/** Returns the problem if it's invalid. */
function parseMinimum(text: string): Minimum | string {
  // The count follows the last colon, because a tag's value may contain others.
  const [, tag, count = text] = /^(.*):\s*([^:]*)$/s.exec(text) ?? [];
  if (/,.*=/s.test(text)) return 'has several tags or minimums';
  if (count === '' || count.includes('=')) return 'has no count';
  if (!/^\d+$/.test(count))
    return `${tag === undefined ? "isn't" : "doesn't end in"} a whole number`;
  const minimum = Number(count);
  if (!Number.isSafeInteger(minimum)) return 'is too large';
  if (tag === undefined) return { tag: null, minimum };
  const [, key, value] = /^([^=]+)=(.*)$/s.exec(tag) ?? [];
  if (key === undefined) return 'has no key=value tag';
  return { tag: { key: key.trim(), value: value!.trim() }, minimum };
}

/** Each costs a pass over all members. */
const MINIMUMS_MAX = 100;
/** Half of what Node.js accepts for the head of a request. */
const QUERY_LENGTH_MAX = 8000;
