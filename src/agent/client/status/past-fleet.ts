/** Reconstructs the fleet at the time of a failure, so that later deploys don't matter. */
import { isLive } from '../../../membership/api/member.ts';
import type { Facts, KnownMember } from './facts.ts';
import { isGenerated } from './generated-names.ts';

export interface Subject extends Pick<KnownMember, 'name' | 'tags' | 'address'> {
  /** When it failed, left or started. Undefined if that is unknown, or doesn't apply. */
  readonly at?: number | undefined;
  /** True if it may have had other tags then, because the agent's history starts later. */
  readonly isUncertain?: boolean;
}

/** Returns the other members that were running when these were affected. */
export type Bystanders = (affected: readonly Subject[]) => readonly Subject[];

/** @param names the members that aren't bystanders */
export function bystandersOf(facts: Facts, names: ReadonlySet<string>): Bystanders {
  const byTime = new Map<number, Subject[]>();
  return (affected) => {
    const times = affected.map(({ at }) => at ?? facts.historyFrom - 1).sort((a, b) => a - b);
    const at = times[times.length >> 1]!;
    if (!byTime.has(at))
      byTime.set(
        at,
        fleetAt(facts, at).filter(({ name }) => !names.has(name)),
      );
    return byTime.get(at)!;
  };
}

function fleetAt(facts: Facts, at: number): Subject[] {
  const { endedAt, historyFrom, lives = { all: [], completeFrom: historyFrom }, members } = facts;
  const past = Map.groupBy(
    lives.all.filter(({ end }) => end >= at - LINGER_MS),
    ({ name }) => name,
  );
  return members.flatMap((member): Subject | [] => {
    const life =
      past.get(member.name)?.find(({ end, hasEnded }) => hasEnded || end >= at) ?? member;
    if (life === member && !isLive(member) && (endedAt(member.name) ?? at) < at - LINGER_MS)
      return [];
    if (at >= lives.completeFrom) return life.start <= at ? life : [];
    // A named member may have restarted since, and any member may have changed its tags.
    if (life.start > at && isGenerated(life.name)) return [];
    return { ...life, isUncertain: life.start > at || (member.counter ?? 0) > 0 };
  });
}

/** A failure is declared up to this long after it happened, so recent exits still count. */
const LINGER_MS = 20_000;
