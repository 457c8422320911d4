import { expect, test } from 'vitest';
import type { HeldEntry } from '../../core/index.ts';
import type { Observed, ObservedNode } from './checker.ts';
import { DataAgreement } from './data-agreement.ts';

const bounds = { boundMs: 10_000, rememberedMs: 100_000 };

function shared(key: string, rank: string, content?: string): HeldEntry {
  return { owner: undefined, isOwn: false, key, rank, content };
}

function node(name: string, data: readonly HeldEntry[], self = 1): ObservedNode {
  return {
    name,
    member: name,
    cluster: 'test',
    self,
    isUp: true,
    stopReason: undefined,
    healthySinceMs: 0,
    downSinceMs: undefined,
    members: () => [{ name, peer: self, start: 1, counter: 0, status: 'alive' }],
    holdings: () => [],
    heldData: () => data,
    timers: () => 0,
    forgettings: 0,
    checksum: () => 0,
  };
}

/** Violations over these states, with some time between them. */
function complaints(...looks: ObservedNode[][]): string[] {
  const checker = new DataAgreement(bounds);
  const told: string[] = [];
  for (const [i, nodes] of looks.entries()) {
    const elapsedMs = 15_000 * (i + 1);
    const run: Observed = { elapsedMs, quietSinceMs: 0, nodes, ownerOf: () => undefined };
    checker.observe(run, (name, text) => told.push(`${name}: ${text}`));
  }
  return told;
}

test('no violations if all nodes have the same entries, with or without tombstones', () => {
  const held = [shared('a', '1', 'x')];
  const both = [node('n', held), node('m', [...held, shared('b', '2')])];
  expect(complaints(both, both, both)).toEqual([]);
});

test('an entry that is lost or goes back to an old version is reported', () => {
  const [new_, old] = [shared('a', '2', 'new'), shared('a', '1', 'old')];
  expect(complaints([node('n', [new_])], [node('n', [old])])).toEqual([
    'n: shared a was "new" (2), but is now "old" (1)',
  ]);
  expect(complaints([node('n', [new_])], [node('n', [])])).toHaveLength(1);
  expect(complaints([node('n', [new_])], [node('n', [], 2)])).toEqual([]); // A new instance.
});

test('differences are allowed during writes, and reported afterwards', () => {
  const ahead = node('n', [shared('a', '2', 'new')]);
  const behind = node('m', [shared('a', '1', 'old')]);
  expect(complaints([ahead, behind])).toEqual([]);
  expect(complaints([ahead, behind], [ahead, behind])).toHaveLength(1);
});

test('state that differs from that of its owner is reported', () => {
  const mine = { ...shared('k', '1', 'x'), owner: 'life', isOwn: true };
  const known = { ...mine, isOwn: false };
  const right = [node('n', [mine]), node('m', [known])];
  expect(complaints(right, right)).toEqual([]);
  const unknown = [node('n', [mine]), node('m', [])];
  expect(complaints(unknown, unknown)).toHaveLength(1);
  const invented = [node('n', [mine]), node('m', [known, { ...known, key: 'other' }])];
  expect(complaints(invented, invented)).toHaveLength(1);
});

test('state of an ended instance is reported', () => {
  const mine = { ...shared('k', '1', 'x'), owner: 'one', isOwn: true };
  const known = { ...mine, isOwn: false };
  const now = { ...mine, owner: 'two' };
  const before = [node('n', [mine]), node('m', [known])];
  const next = { ...known, owner: 'two' };
  const right = [node('n', [now], 2), node('m', [next])];
  expect(complaints(before, right, right)).toEqual([]);
  const kept = [node('n', [now], 2), node('m', [known, next])];
  expect(complaints(before, kept, kept)).toEqual(['m: one k belongs to a stopped instance of n']);
});

test('a deleted entry that returns is reported', () => {
  const value = shared('a', '1', 'x');
  const deleted = [node('n', [shared('a', '2')]), node('m', [shared('a', '2')])];
  const back = [node('n', [value]), node('m', [value], 2)];
  expect(complaints(deleted, back, back).filter((text) => /reappeared/.test(text))).toHaveLength(4);
  const unknown = [node('n', [value], 2), node('m', [value], 2)];
  expect(complaints(deleted, unknown, unknown)).toEqual([]); // No node that knew it is left.
});

test('a deleted entry may return if a node was offline until its tombstone expired', () => {
  const value = shared('a', '1', 'x');
  const deleted = [node('n', [shared('a', '2')]), node('m', [shared('a', '2')])];
  const gone = [node('n', []), node('m', [])];
  const back = [node('n', [value]), node('m', [value], 2)];
  const forgotten = Array.from({ length: 10 }, (_, i) => (i < 8 ? deleted : gone));
  expect(complaints(...forgotten, back, back)).toHaveLength(4);
  const away = forgotten.map((nodes) =>
    nodes.map((one) => ({ ...one, healthySinceMs: undefined })),
  );
  const later = back.map((one) => ({ ...one, healthySinceMs: 150_000 }));
  expect(complaints(...away, later, later)).toEqual([]);
});

test('only a node without room may lack the latest large value', () => {
  const [old, large] = [shared('a', '1', 'old'), { ...shared('a', '2', 'new'), largeBytes: 600 }];
  const count = (used: number, entry: HeldEntry) => {
    const holdings = () => [{ what: 'bytes of large values', count: used, countMax: 1250 }];
    const nodes = [{ ...node('n', [old]), holdings }, node('m', [entry])];
    return complaints(nodes, nodes).length;
  };
  expect([count(400, large), count(401, large), count(401, shared('a', '2', 'new'))]).toEqual([
    1, 0, 1,
  ]);
});
