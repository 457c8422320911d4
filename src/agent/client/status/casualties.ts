/** Sorts the members that have failed by what has become of them. */
import { isLive } from '../../../membership/api/member.ts';
import type { ExpectedCount, Facts, KnownMember } from './facts.ts';
import { countRecent, FAILURES_MIN } from './flapping.ts';
import { isGenerated, patternOf } from './generated-names.ts';
import { isDispensable } from './minimums.ts';
import type { Subject } from './past-fleet.ts';
import { findShortfall, type Shortfall } from './shortfall.ts';
import { isSameRelease } from './tag-kinds.ts';

/** A member's last failure, with the tags that it had then, so that the fix isn't blamed. */
export interface Casualty extends Subject {
  /** All names that it has had, the current one first. */
  readonly names: readonly string[];
}

export interface Casualties {
  /** Failed recently, and still dead. */
  readonly failed: Casualty[];
  /** Failed recently, and back. */
  readonly recovered: Casualty[];
  /** Keep failing, whether they are dead or back right now. */
  readonly repeating: Casualty[];
  /** Dead for longer, and their role is still short of them. Omits those that aren't expected. */
  readonly unreplaced: Casualty[];
  /** Dead members with generated names that live on under a new one. */
  readonly replaced: ReadonlySet<KnownMember>;
  /** Those of `replaced` whose successor is running. */
  readonly justReplaced: KnownMember[];
}

export function findCasualties(facts: Facts, expected: readonly ExpectedCount[]): Casualties {
  const { down, extra, predecessors } = findShortfall(facts);
  const replaced = new Set(
    facts.members.filter((one) => one.status === 'dead' && isGenerated(one.name) && !down.has(one)),
  );
  const justReplaced = [...predecessors].flatMap(([successor, before]) =>
    isLive(successor) && replaced.has(before) ? [before] : [],
  );
  const all: Casualties = {
    failed: [],
    recovered: [],
    repeating: [],
    unreplaced: [],
    replaced,
    justReplaced,
  };
  for (const member of facts.members) {
    if (replaced.has(member) || !(isLive(member) || member.status === 'dead')) continue;
    const lives = livesOf(member, predecessors, replaced);
    const failures = lives.flatMap((life) => failuresOf(facts, life));
    if (failures.length === 0) continue;
    const last = { ...failures[0]!, names: lives.map(({ name }) => name) };
    if (facts.now - (last.at ?? facts.now) > facts.recentMs) {
      if (down.has(member) && !extra.has(member) && !isDispensable(member, expected))
        all.unreplaced.push(last);
      continue;
    }
    all[isLive(member) ? 'recovered' : 'failed'].push(last);
    const alike = failures.filter(
      ({ name, tags }) =>
        patternOf(name) === patternOf(member.name) && isSameRelease(tags, member.tags),
    );
    if (
      countRecent(
        facts,
        alike.map(({ at }) => at ?? 0),
      ) >= FAILURES_MIN
    )
      all.repeating.push(last);
  }
  return all;
}

/** Latest first. */
function livesOf(
  member: KnownMember,
  predecessors: Shortfall['predecessors'],
  replaced: ReadonlySet<KnownMember>,
): KnownMember[] {
  const lives = [member];
  for (const life of lives) {
    const before = predecessors.get(life);
    if (before !== undefined && replaced.has(before)) lives.push(before);
  }
  return lives;
}

/** Latest first. A tombstone has the time even if the agent didn't see the failure. */
function failuresOf({ endedAt, failures }: Facts, member: KnownMember): Subject[] {
  const seen =
    failures
      .get(member.name)
      ?.map(({ at, tags }) => ({ ...member, at, tags }))
      .reverse() ?? [];
  return isLive(member) ? seen : [{ ...member, at: endedAt(member.name) }, ...seen.slice(1)];
}
