import { expect, test } from 'vitest';
import { memberChanges } from './member-changes.ts';
import type { ObservedMember } from './observed-member.ts';

function changes(before: Partial<ObservedMember>, after: Partial<ObservedMember>): unknown[] {
  const [old, now] = [before, after].map((part) => {
    const member = { name: 'a', address: 'a:1', status: 'alive', tags: {}, ...part } as const;
    return new Map([[member.name, member]]);
  });
  return memberChanges(old!, now!).map((event) =>
    event.type === 'member-updated' ? event.changed : event.type,
  );
}

test('views are news only if other nodes disagree with the status', () => {
  const agreed = { views: { b: 'alive', c: 'alive' } } as const;
  const disputed = { views: { b: 'alive', c: 'suspect' } } as const;
  expect(changes(agreed, { views: { b: 'alive' } })).toEqual([]);
  expect(changes(agreed, disputed)).toEqual([['views']]);
  expect(changes(disputed, agreed)).toEqual([['views']]);
  expect(changes(agreed, { status: 'dead', views: { b: 'dead', c: 'dead' } })).toEqual([
    'member-failed',
  ]);
});
