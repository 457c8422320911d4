import { InvalidArgumentError } from 'commander';
import { isLive } from '../../../membership/api/member.ts';
import type { ShownStatus } from '../../../agent/client/shown-status.ts';
import type { ListedMember } from '../../../agent/client/messages.ts';
import { parseTags, splitList } from '../../../core/setting-text.ts';

/** `sound` and `unsound` select live members by their quality. */
type WantedStatus = ShownStatus | 'sound';

export interface MemberFilter {
  readonly all?: boolean;
  /** Each as `key=value`. A member needs all of them. */
  readonly tag?: readonly string[];
  /** A member has one of them. */
  readonly status?: readonly WantedStatus[];
}

export type IsWanted = (
  member: Pick<ListedMember, 'status' | 'quality' | 'tags'>,
  wasLive?: boolean,
) => boolean;

/**
 * Returns a test for members. Without `all` and `status`, only live members pass, and those that
 * were live when the command started to watch them.
 */
export function memberFilter({ all, status, tag = [] }: MemberFilter): IsWanted {
  const tags = Object.entries(parseTags(tag));
  return (member, wasLive = false) => {
    const isListed = all === true || wasLive || isLive(member);
    const quality = isLive(member) ? member.quality : undefined;
    const hasStatus = status?.some((one) => one === member.status || one === quality) ?? isListed;
    return hasStatus && tags.every(([key, value]) => member.tags[key] === value);
  };
}

/** Parses a further `--status`: one or more statuses, separated by commas. */
export function parseStatuses(
  text: string,
  before: readonly WantedStatus[] = [],
): readonly WantedStatus[] {
  const given = splitList(text).map((word) => {
    const status = STATUSES.find((one) => one === (word === 'failed' ? 'dead' : word));
    if (status !== undefined) return status;
    throw new InvalidArgumentError(`Expected one of ${STATUSES.join(', ')}.`);
  });
  return [...before, ...given];
}

const STATUSES: readonly WantedStatus[] = [
  'alive',
  'suspect',
  'dead',
  'left',
  'evicted',
  'sound',
  'unsound',
];
