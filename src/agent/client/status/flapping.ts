/** Finds the members that keep failing. */
import type { FlappingMember } from './cluster-status.ts';
import type { Facts, KnownMember } from './facts.ts';
import { isGenerated, patternOf } from './generated-names.ts';
import { DETECTION_MS } from './shortfall.ts';
import { isRelease, isSameRelease, signatureOf } from './tag-kinds.ts';

/** Most failures first. Those of a release that has been rolled back don't count. */
export function flappingMembers(
  facts: Facts,
  replaced: ReadonlySet<KnownMember>,
): FlappingMember[] {
  return [...underOneName(facts), ...underGeneratedNames(facts, replaced)]
    .map(([name, times]) => ({
      name,
      failures: countRecent(facts, times),
      lastAgoMs: Math.max(0, facts.now - times.at(-1)!),
    }))
    .filter(({ failures }) => failures >= FAILURES_MIN)
    .sort((a, b) => b.failures - a.failures || a.lastAgoMs - b.lastAgoMs);
}

/** Counts the times within the last hour. */
export function countRecent({ now }: Facts, times: readonly number[]): number {
  return times.filter((at) => now - at <= FLAPPING_MS).length;
}

type FailureTimes = readonly [name: string, times: readonly number[]];

function* underOneName({ failures, members }: Facts): Generator<FailureTimes> {
  for (const { name, status, tags } of members) {
    const times = failures
      .get(name)
      ?.filter((failure) => isSameRelease(failure.tags, tags))
      .map(({ at }) => at);
    if (times !== undefined && status !== 'left' && status !== 'evicted') yield [name, times];
  }
}

/**
 * A process without a `name` gets a new one at each start. Its crash loop shows as dead members on
 * one host, each of which started after the previous one had failed.
 */
function* underGeneratedNames(
  { endedAt, members }: Facts,
  replaced: ReadonlySet<KnownMember>,
): Generator<FailureTimes> {
  const generated = members.filter(({ name, status }) => status !== 'left' && isGenerated(name));
  const releaseOf = ({ tags }: KnownMember): string => signatureOf(tags, isRelease);
  const current = new Set(generated.filter((member) => !replaced.has(member)).map(releaseOf));
  const lives = generated
    .filter((member) => member.status === 'dead' && current.has(releaseOf(member)))
    .map(({ name, start }) => ({ name, start, end: endedAt(name) ?? 0 }))
    .sort((a, b) => a.end - b.end);
  for (const [host, onHost] of Map.groupBy(lives, ({ name }) => patternOf(name))) {
    const times: number[] = [];
    for (const { start, end } of onHost) {
      if (start + DETECTION_MS >= (times.at(-1) ?? 0)) times.push(end);
    }
    yield [host, times];
  }
}

/** Covers a dozen restarts at the longest backoff that Kubernetes uses. */
export const FLAPPING_MS = 3_600_000;
/** Two failures may be bad luck. */
export const FAILURES_MIN = 3;
