import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { entryBytes } from './codec.ts';
import { STATUSES, type MemberEntry } from './messages.ts';
import { checksumTerm, isLive, HeartbeatTable } from './heartbeat-table.ts';

const alive: MemberEntry = { name: 'a', peer: 1, incarnation: 5, heartbeat: 5, status: 'alive' };

test('only a newer entry sets the update time', () => {
  const table = new HeartbeatTable();
  table.add(alive, 100);
  table.replace(0, { ...alive, status: 'suspect' }, 200);
  expect(table.updatedMs(0)).toBe(100);
  table.replace(0, { ...alive, heartbeat: 6 }, 300);
  expect([table.entries, table.updatedMs(0)]).toEqual([[{ ...alive, heartbeat: 6 }], 300]);
});

test('removing rows keeps the update times of the others', () => {
  const table = new HeartbeatTable();
  for (const [i, name] of ['a', 'b', 'c', 'd'].entries()) table.add({ ...alive, name }, 100 * i);
  table.remove(new Set([0, 2]));
  expect(['b', 'd'].map((name) => table.updatedMs(table.rowNamed(name)!))).toEqual([100, 300]);
});

test('a tombstone rejects a name until a newer entry arrives', () => {
  const table = new HeartbeatTable();
  table.add(alive, 0);
  table.remove(new Set([0]));
  expect([table.size, table.rowNamed('a')]).toEqual([0, undefined]);
  expect(table.acceptsNew(alive)).toBe(false);
  expect(table.acceptsNew({ ...alive, incarnation: 4, heartbeat: 9 })).toBe(false);
  expect(table.acceptsNew({ ...alive, heartbeat: 6 })).toBe(true);
  expect(table.acceptsNew({ ...alive, incarnation: 6, heartbeat: 0 })).toBe(true);
  table.add({ ...alive, heartbeat: 6 }, 0);
  table.remove(new Set([0]));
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

test('rows, sizes and checksum match a plain map, even if routes are shared or move', async () => {
  const fact = fc.record<MemberEntry>({
    name: fc.constantFrom('a', 'b', 'c'),
    peer: fc.constantFrom(1, 2, 500, 2 ** 16 + 1, 2 ** 40 + 2),
    incarnation: fc.integer({ min: 0, max: 2 ** 48 - 1 }),
    heartbeat: fc.nat(300),
    status: fc.constantFrom(...STATUSES),
  });
  const step = fc.record({ fact, remove: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const table = new HeartbeatTable();
      const expected = new Map<string, MemberEntry>();
      for (const { fact: heard, remove } of steps) {
        const row = table.rowOf(heard);
        expect(row ?? -1).toBe([...expected.keys()].indexOf(heard.name));
        expected.set(heard.name, heard);
        if (row === undefined) {
          table.add(heard, 0);
        } else if (remove) {
          table.remove(new Set([row]));
          expected.delete(heard.name);
        } else {
          table.replace(row, heard, 0);
        }
      }
      expect(table.entries).toEqual([...expected.values()]);
      expect(table.sizes).toEqual(table.entries.map(entryBytes));
      const live = table.entries.filter(isLive);
      const sum = live.reduce((total, held) => total + checksumTerm(held), 0);
      expect([table.checksum, table.live]).toEqual([sum % 2 ** 32, live.length]);
    }),
  );
});
