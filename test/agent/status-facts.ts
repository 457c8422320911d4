/** Inputs for the cluster summary. */
import type { Facts, KnownMember } from '../../src/agent/client/status/facts.ts';
import type { Tags } from '../../src/membership/members/member-info.ts';

export const NOW = 1e12;
export const MINUTE = 60_000;

/** Members with typical tags. `change(tags, index)` returns the fields that differ. */
export function fleet(size: number, change = (_tags: Tags, _index: number) => ({})): KnownMember[] {
  return Array.from({ length: size }, (_, i) => {
    const zone = 'abc'[i % 3]!;
    const tags = {
      zone,
      rack: `${zone}${i % 7}`,
      version: i % 5 < 3 ? '1' : '2',
      role: ['web', 'api', 'worker', 'db'][i % 4]!,
      host: `h${i % (3 * Math.ceil(size / 12))}`,
      env: 'production',
      id: `i-${i}`,
    };
    return { name: `m${i}`, status: 'alive', quality: 'sound', start: 0, tags, ...change(tags, i) };
  });
}

export function factsOf(members: KnownMember[], more: Partial<Facts> = {}): Facts {
  return {
    now: NOW,
    recentMs: 15 * MINUTE,
    isJoined: true,
    members,
    endedAt: () => NOW - 40_000,
    failures: new Map(),
    historyFrom: 0,
    instances: [],
    ...more,
  };
}
