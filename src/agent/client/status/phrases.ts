/** Formatting that several texts share. */
import { printable } from '../../../core/printable.ts';
import type { ClusterStatus, CommonTag, MemberGroup } from './cluster-status.ts';

export function countText(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}

/** English only: `1 member`, `2,000 members`. */
export function counted(count: number, noun: string): string {
  return `${countText(count)} ${noun}${count === 1 ? '' : 's'}`;
}

export function is(count: number): string {
  return count === 1 ? 'is' : 'are';
}

/** Shortens a long name in the middle, because similar names often differ only at the end. */
export function nameText(name: string): string {
  const letters = Array.from(printable(name));
  if (letters.length > NAME_LENGTH_MAX) {
    letters.splice(NAME_LENGTH_MAX / 2, letters.length - NAME_LENGTH_MAX + 1, '…');
  }
  return letters.join('');
}

export function tagText({ key, value }: Pick<CommonTag, 'key' | 'value'>): string {
  return `${nameText(key)}=${nameText(value)}`;
}

/** Adds the tags that select the same members, as in `zone=c / rack=c1`. */
export function commonText({ common, equivalent = [] }: MemberGroup, tag: CommonTag): string {
  return [tag, ...(tag === common[0] ? equivalent : [])].map(tagText).join(' / ');
}

export type Addresses = NonNullable<ClusterStatus['missing']>;

export function addressesText({ addresses, count }: Addresses): string {
  return [...addresses.map(nameText), ...(count > addresses.length ? ['…'] : [])].join(', ');
}

/** Shortens a message from another part of the node, or from another member. */
export function reasonText(why: string): string {
  const text = printable(why).replace(/\.$/, '');
  return text.length > REASON_LENGTH_MAX ? `${text.slice(0, REASON_LENGTH_MAX)}…` : text;
}

/** True if the members changed close enough together to count as one event. */
export function isOneEvent({ firstAgoMs, lastAgoMs }: MemberGroup): boolean {
  return firstAgoMs! - lastAgoMs! <= Math.max(1000, firstAgoMs! * AGE_ERROR_MAX);
}

/** True if the common tags select exactly the members of the group. */
export function isExact({ common, count }: MemberGroup): boolean {
  const areWhole = common.every((tag) => tag.count === tag.total && tag.key === common[0]!.key);
  return areWhole && common.reduce((sum, tag) => sum + tag.count, 0) === count;
}

/** Eight lines. */
const REASON_LENGTH_MAX = 600;
/** Half a line. */
const NAME_LENGTH_MAX = 40;
/** Relative error up to which one age can stand for the whole group. */
const AGE_ERROR_MAX = 0.2;
