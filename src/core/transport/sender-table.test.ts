import { expect, test } from 'vitest';
import { SenderTable } from './sender-table.ts';

const id = (n: number): string => n.toString(16).padStart(16, '0');

test('values of unknown senders are dropped, oldest first, and those of members never', () => {
  const kept = new Set([id(0)]);
  const forgotten: string[] = [];
  const known = new SenderTable<number>({
    isKept: (sender) => kept.has(sender),
    unknownMax: 10,
    onForgotten: (sender) => forgotten.push(sender),
  });
  for (let n = 0; n < 1000; n++) {
    kept.add(id(n));
    known.set(id(n), n);
    if (n > 3) kept.delete(id(n - 3));
    expect(known.size).toBeLessThanOrEqual(kept.size + 2 * 10);
  }
  expect(known.get(id(0))).toBe(0);
  expect(known.get(id(999))).toBe(999);
  expect(known.get(id(500))).toBeUndefined();
  expect(forgotten).toEqual([...forgotten].sort());
  expect(forgotten.length + known.size).toBe(1000);
});

test('values can be replaced, and deleted without onForgotten', () => {
  const forgotten: string[] = [];
  const known = new SenderTable<string>({
    isKept: () => false,
    unknownMax: 1,
    onForgotten: (sender) => forgotten.push(sender),
  });
  known.set(id(1), 'a');
  known.set(id(1), 'b');
  expect([known.get(id(1)), known.size, forgotten]).toEqual(['b', 1, []]);
  known.deleteWhere((what) => what === 'b');
  expect([known.get(id(1)), known.size, forgotten]).toEqual([undefined, 0, []]);
});
