import { expect, test } from 'vitest';
import type { ListedMember } from '../../entries/client.ts';
import { memberTable } from './member-table.ts';
import { paint, paletteOf } from './paint.ts';
import { widthOf } from './width.ts';

const NOW = 1_000_000_000;
const plain = paletteOf(1, {});

function listed(name: string, more: Partial<ListedMember> = {}): ListedMember {
  return {
    name,
    address: '10.0.0.4:7946',
    nodeId: '1',
    status: 'alive',
    tags: {},
    quality: 'sound',
    streams: 'yes',
    start: 0,
    counter: 0,
    rttMs: null,
    since: NOW - 90_000,
    ...more,
  };
}

const lines = (members: ListedMember[], columns?: number) =>
  memberTable(members, NOW, columns).map((line) => paint(line, plain).trimEnd());

test('a row shows status, round trip, time since the status changed, and tags', () => {
  const told = lines([
    listed('a', { rttMs: 0.4567, tags: { role: 'worker', zone: 'eu' } }),
    listed('b', { status: 'suspect', since: null }),
    listed('c\u001B[2J', { status: 'dead', since: NOW - 3 * 86_400_000 }),
  ]);
  expect(told).toEqual([
    '   name        status   address        rtt       since  tags',
    '✓  a           alive    10.0.0.4:7946  0.457 ms  90 s   role=worker zone=eu',
    '?  b           suspect  10.0.0.4:7946  -         -',
    '✗  c\\u{1b}[2J  dead     10.0.0.4:7946  -         3 d',
  ]);
});

test('lines fit the terminal, and … marks a cut', () => {
  const tags = { comment: 'x'.repeat(100) };
  for (const columns of [80, 40, 10, 1]) {
    const told = lines(
      [listed('a', { tags }), listed('b', { address: '[2001:db8::1]:7946' })],
      columns,
    );
    for (const line of told) expect(widthOf(line)).toBeLessThanOrEqual(columns);
    expect(told[1]).toMatch(/…$/);
  }
  expect(lines([listed('a', { tags })])[1]).toContain('x'.repeat(100));
});
