import { expect, test } from 'vitest';
import type { ObservedMember } from '../../systems/observe/observed-member.ts';
import { observedTable } from './member-table.ts';
import { differingViews, observedEventText } from './observed-event-text.ts';
import { paint, paletteOf } from './paint.ts';

const [a, b, c] = ['a', 'b', 'c'].map((letter) => letter.repeat(40));
const member: ObservedMember = {
  name: a!,
  address: '10.0.0.4:6379',
  status: 'suspect',
  tags: { role: 'replica', master: b! },
  views: { [b!]: 'suspect', [c!]: 'alive' },
};

test('long random names are short, and different views are named', () => {
  expect(observedTable([member]).map((line) => paint(line, paletteOf(1, {})))).toEqual([
    '   name      status   address        tags',
    '?  aaaaaaaa  suspect  10.0.0.4:6379  role=replica master=bbbbbbbb',
  ]);
  const difference = 'aaaaaaaa (10.0.0.4:6379) is suspect for bbbbbbbb; alive for cccccccc';
  expect(differingViews([member])).toEqual([difference]);
  const before = { ...member, views: {} };
  const update = { type: 'member-updated', changed: ['views'] } as const;
  expect(observedEventText({ ...update, member, before })).toBe(difference);
  const agreed = { ...member, views: { [b!]: 'suspect' } } as const;
  expect(observedEventText({ ...update, member: agreed, before })).toBe(
    'aaaaaaaa (10.0.0.4:6379) is suspect according to all nodes',
  );
});

test('a change names the tags that differ', () => {
  const after = { ...member, tags: { role: 'master' }, address: '10.0.0.5:6379' };
  expect(
    observedEventText({ type: 'member-updated', changed: ['tags'], member: after, before: member }),
  ).toBe('aaaaaaaa (10.0.0.5:6379) changed: address 10.0.0.5:6379, role=master, no master');
});
