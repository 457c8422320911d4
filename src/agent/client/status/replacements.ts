/** Works out which failed members have had their place taken by a new one. */
import { groupBy } from '../../../core/group-by.ts';
import { isLive } from '../../../membership/api/member.ts';
import type { Facts, KnownMember } from './facts.ts';
import { isMachine, isRelease, signatureOf } from './tag-kinds.ts';

/** The dead member whose place each member took. */
export type Predecessors = ReadonlyMap<KnownMember, KnownMember>;

interface Change {
  readonly at: number;
  readonly isStart: boolean;
  readonly member: KnownMember;
}

/**
 * Each start fills the latest vacancy with the same tags, apart from releases, machines and IDs.
 * Clean exits leave vacancies too, so that a rolling deploy doesn't pass for a repair.
 *
 * @param keys the tags that aren't IDs
 */
export function findPredecessors(facts: Facts, keys: readonly string[]): Predecessors {
  const predecessors = new Map<KnownMember, KnownMember>();
  if (!facts.members.some(({ status }) => status === 'dead')) return predecessors;
  const all =
    facts.members.length < IDS_FROM ? facts.members.flatMap(({ tags }) => Object.keys(tags)) : keys;
  const selected = new Set(all.filter((key) => !isRelease(key) && !isMachine(key)));
  const sorted = [...changesIn(facts)].sort(
    (a, b) => a.at - b.at || Number(a.isStart) - Number(b.isStart),
  );
  for (const changes of groupBy(sorted, ({ member }) =>
    signatureOf(member.tags, (key) => selected.has(key)),
  ).values()) {
    const vacancies: (readonly [pattern: string, KnownMember])[] = [];
    for (const { isStart, member } of changes) {
      const pattern = patternOf(member.name);
      if (!isStart) vacancies.push([pattern, member]);
      else if (vacancies.length > 0) {
        // Prefers the same host. Without a match, the index −1 takes the latest.
        const index =
          pattern === member.name ? -1 : vacancies.findLastIndex(([each]) => each === pattern);
        const [, before] = vacancies.splice(index, 1)[0]!;
        if (before.status === 'dead') predecessors.set(member, before);
      }
    }
  }
  return predecessors;
}

function* changesIn({ endedAt, failures, lives, members, now }: Facts): Generator<Change> {
  // A member that restarts only takes its own place again.
  const firstStarts = new Map(lives?.all.toReversed().map(({ name, start }) => [name, start]));
  for (const member of members) {
    const { name, status } = member;
    const start = firstStarts.get(name) ?? member.start;
    yield { at: start, isStart: true, member };
    if (isLive(member)) continue;
    const end = Math.max(start + 1, endedAt(name) ?? now);
    const delayMs =
      status === 'dead' && failures.get(name)?.at(-1)?.isTimeout ? TIMEOUT_MS : DETECTION_MS;
    // Those who started together with a short-lived member don't replace it.
    yield { at: end - Math.min(delayMs, (end - start) / 4), isStart: false, member };
  }
}

/** True for the name that a process gets if it doesn't set one. */
export function isGenerated(name: string): boolean {
  return GENERATED_SUFFIX.test(name);
}

/** Returns `HOST-*` for a generated name. */
export function patternOf(name: string): string {
  return name.replace(GENERATED_SUFFIX, '-*');
}

/** The PID and random digits that follow the host name. */
const GENERATED_SUFFIX = /-\d+-[\da-f]{4}$/;
/** A replacement can start this long before a crash is known, or a timeout. */
export const DETECTION_MS = 1000;
const TIMEOUT_MS = 20_000;
/** Among fewer members, even a role can look like an ID. */
const IDS_FROM = 10;
