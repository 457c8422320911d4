/** Counts the members of each role, to find the failures that still leave it short. */
import { isLive } from '../../../membership/api/member.ts';
import type { Facts, KnownMember } from './facts.ts';
import { isGenerated } from './generated-names.ts';
import { Headcount, SETTLED_MS } from './headcount.ts';
import { isZone, roleOf, signatureOf } from './tag-kinds.ts';

export interface Shortfall {
  /** One dead member for each that its role is short of. */
  readonly down: Set<KnownMember>;
  /** Those of `down` that had only just been added, such as a canary or a script. */
  readonly extra: Set<KnownMember>;
  /** The dead member whose place each member took. This only links the lives of a crash loop. */
  readonly predecessors: Map<KnownMember, KnownMember>;
}

interface Change {
  readonly at: number;
  readonly isStart: boolean;
  readonly member: KnownMember;
}

export function findShortfall(facts: Facts): Shortfall {
  const shortfall: Shortfall = { down: new Set(), extra: new Set(), predecessors: new Map() };
  if (!facts.members.some(({ status }) => status === 'dead')) return shortfall;
  const changes = [...changesIn(facts)].sort(
    (a, b) => a.at - b.at || Number(a.isStart) - Number(b.isStart),
  );
  // In a cluster that has only just started, everyone is new.
  const settledAt = changes[0]!.at + SETTLED_MS;
  for (const ofRole of byRole(facts, changes)) {
    const headcount = new Headcount(shortfall.predecessors);
    for (const { at, isStart, member } of ofRole) {
      if (isStart) headcount.handleStart(member, at);
      else headcount.handleExit(member, at);
    }
    for (const { failedAt, isExtra, member } of headcount.vacancies) {
      shortfall.down.add(member);
      if (isExtra && failedAt >= settledAt) shortfall.extra.add(member);
    }
  }
  return shortfall;
}

/** Without history, a named member that has restarted looks new, so zones are counted apart. */
function byRole({ historyFrom, lives }: Facts, changes: readonly Change[]): Iterable<Change[]> {
  const knownFrom = lives?.completeFrom ?? historyFrom;
  const lacksHistory = changes.some(
    ({ at, isStart, member }) =>
      !isStart && at < knownFrom && member.status === 'dead' && !isGenerated(member.name),
  );
  return Map.groupBy(
    changes,
    ({ member: { tags } }) => roleOf(tags) + (lacksHistory ? signatureOf(tags, isZone) : ''),
  ).values();
}

function* changesIn({ endedAt, failures, lives, members, now }: Facts): Generator<Change> {
  const past = Map.groupBy(lives?.all ?? [], ({ name }) => name);
  for (const member of members) {
    const { name, status, tags } = member;
    // Its tombstone dates from the eviction, which would look like a scale-down at that time.
    if (status === 'evicted') continue;
    // A member that restarts keeps its place. One that is promoted starts in its new role.
    const earlier = past.get(name) ?? [];
    const start =
      earlier.findLast((life) => roleOf(life.tags) !== roleOf(tags))?.end ??
      (earlier[0] ?? member).start;
    yield { at: start, isStart: true, member };
    if (isLive(member)) continue;
    const end = Math.max(start + 1, endedAt(name) ?? now);
    const delayMs =
      status === 'dead' && failures.get(name)?.at(-1)?.isTimeout ? TIMEOUT_MS : DETECTION_MS;
    // Those who started together with a short-lived member don't replace it.
    yield { at: end - Math.min(delayMs, (end - start) / 4), isStart: false, member };
  }
}

/** A replacement can start this long before a crash is known, or a timeout. */
export const DETECTION_MS = 1000;
const TIMEOUT_MS = 20_000;
