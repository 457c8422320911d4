/** Finds the members that keep failing. */
import { groupBy } from '../../../core/group-by.ts';
import type { FlappingMember } from './cluster-status.ts';
import type { Facts } from './facts.ts';

/** Most failures first. */
export function flappingMembers(facts: Facts): FlappingMember[] {
  return [...underOneName(facts), ...underGeneratedNames(facts)]
    .map(([name, times]) => ({
      name,
      failures: times.filter((at) => facts.now - at <= FLAPPING_MS).length,
      lastAgoMs: Math.max(0, facts.now - times.at(-1)!),
    }))
    .filter(({ failures }) => failures >= FAILURES_MIN)
    .sort((a, b) => b.failures - a.failures || a.lastAgoMs - b.lastAgoMs);
}

/** True for `HOST-*`, which stands for a series of generated names. */
export function isPattern(name: string): boolean {
  return name.endsWith('-*');
}

type FailureTimes = readonly [name: string, times: readonly number[]];

function* underOneName({ failures, members }: Facts): Generator<FailureTimes> {
  for (const { name, status } of members) {
    const times = failures.get(name)?.map(({ at }) => at);
    if (times !== undefined && status !== 'left' && status !== 'evicted') yield [name, times];
  }
}

/**
 * A process without a `name` gets a new one at each start. Its crash loop shows as dead members on
 * one host, each of which started after the previous one had failed.
 */
function* underGeneratedNames({ endedAt, members }: Facts): Generator<FailureTimes> {
  const lives = members
    .filter(({ name, status }) => status === 'dead' && GENERATED_SUFFIX.test(name))
    .map(({ name, start }) => ({ name, start, end: endedAt(name) ?? 0 }))
    .sort((a, b) => a.end - b.end);
  for (const [host, onHost] of groupBy(lives, ({ name }) => name.replace(GENERATED_SUFFIX, '-*'))) {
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
const FAILURES_MIN = 3;
/** The PID and random digits that follow the host name. */
const GENERATED_SUFFIX = /-\d+-[\da-f]{4}$/;
/** A replacement can start this long before the crash is known. */
const DETECTION_MS = 1000;
