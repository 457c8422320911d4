import fc from 'fast-check';
import { expect, test } from 'vitest';
import { STATUSES, type MemberEntry } from './messages.ts';
import { checksumTerm, isLive, HeartbeatTable } from './heartbeat-table.ts';

const alive: MemberEntry = { name: 'a', peer: 1, incarnation: 5, heartbeat: 5, status: 'alive' };

function rowOf(
  table: HeartbeatTable,
  name: string,
): { readonly entry: MemberEntry; readonly updatedMs: number } {
  return [...table.rows()].find(({ entry }) => entry.name === name)!;
}

test('only a newer entry sets the update time', () => {
  const table = new HeartbeatTable();
  table.put(alive, 100);
  table.put({ ...alive, status: 'suspect' }, 200);
  expect(rowOf(table, 'a').updatedMs).toBe(100);
  table.put({ ...alive, heartbeat: 6 }, 300);
  expect(rowOf(table, 'a')).toEqual({ entry: { ...alive, heartbeat: 6 }, updatedMs: 300 });
});

test('a tombstone rejects a name until a newer entry arrives', () => {
  const table = new HeartbeatTable();
  table.put(alive, 0);
  table.remove(alive);
  expect([table.size, table.entry('a')]).toEqual([0, undefined]);
  expect(table.acceptsNew(alive)).toBe(false);
  expect(table.acceptsNew({ ...alive, incarnation: 4, heartbeat: 9 })).toBe(false);
  expect(table.acceptsNew({ ...alive, heartbeat: 6 })).toBe(true);
  expect(table.acceptsNew({ ...alive, incarnation: 6, heartbeat: 0 })).toBe(true);
  table.put({ ...alive, heartbeat: 6 }, 0);
  table.remove({ ...alive, heartbeat: 6 });
  expect(table.acceptsNew({ ...alive, heartbeat: 6 })).toBe(false);
});

test('the number of tombstones is limited, and the oldest is deleted first', () => {
  const table = new HeartbeatTable();
  for (let i = 0; i < 4096; i++) table.addTombstone({ ...alive, name: `n${i}` });
  table.addTombstone({ ...alive, name: 'n0' });
  table.addTombstone({ ...alive, name: 'one more' });
  const known = ['n0', 'n1', 'n2', 'one more'].map((name) => !table.acceptsNew({ ...alive, name }));
  expect(known).toEqual([true, false, true, true]);
});

test('checksum and count depend only on the live members', () => {
  const fact = fc.record<MemberEntry>({
    name: fc.constantFrom('a', 'b', 'c'),
    peer: fc.constant(1),
    incarnation: fc.integer({ min: 0, max: 2 ** 48 - 1 }),
    heartbeat: fc.nat(9),
    status: fc.constantFrom(...STATUSES),
  });
  const step = fc.record({ fact, remove: fc.boolean() });
  fc.assert(
    fc.property(fc.array(step), (steps) => {
      const table = new HeartbeatTable();
      for (const { fact: heard, remove } of steps) {
        const known = table.entry(heard.name);
        if (remove && known !== undefined) table.remove(known);
        else table.put(heard, 0);
      }
      const live = [...table.rows()].map((row) => row.entry).filter((held) => isLive(held));
      const sum = live.reduce((total, held) => total + checksumTerm(held), 0);
      expect([table.checksum, table.live]).toEqual([sum % 2 ** 32, live.length]);
    }),
  );
});
