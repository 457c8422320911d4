import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseClusterView } from './cluster-view.ts';
import { mergeViews } from './merge-views.ts';

const [A, B, C] = ['a', 'b', 'c'].map((letter) => letter.repeat(40)) as [string, string, string];
const ASKED_AT = { host: '10.0.0.1', port: 6379 };

const TEXT = `${A} 10.0.0.1:6379@16379,redis-1 myself,master - 0 0 3 connected 0-92 95 [93->-${B}]
${B} 2001:db8::2:6379@16379,,shard-id=1 slave,fail? ${A} 1 1797872589349 3 disconnected
${C} :0@0 master,noaddr - 0 0 2 disconnected
`;

function nodeOf(fields: string): unknown {
  const text = `${A} 10.0.0.1:1@2 myself,master - 0 0 1 connected\n${B} ${fields}\n`;
  return parseClusterView(text, ASKED_AT)?.nodes.get(B);
}

test('the reply to CLUSTER NODES becomes members', () => {
  const members = mergeViews([parseClusterView(TEXT, ASKED_AT)!]);
  const epoch = '3';
  expect(members).toEqual([
    {
      name: A,
      address: '10.0.0.1:6379',
      status: 'alive',
      tags: { role: 'master', slots: '0-92,95', moving: `93->${B}`, epoch, host: 'redis-1' },
      views: { [A]: 'alive' },
    },
    {
      name: B,
      address: '[2001:db8::2]:6379',
      status: 'suspect',
      tags: { role: 'replica', master: A, epoch },
      views: { [A]: 'suspect' },
    },
    {
      name: C,
      address: '',
      status: 'dead',
      tags: { role: 'master', epoch: '2' },
      views: { [A]: 'dead' },
    },
  ]);
});

test.each([
  ['Redis 3', '10.0.0.2:6379 slave - 0 0 1 connected'],
  ['Redis 4', '10.0.0.2:6379@16379 slave - 0 0 1 connected'],
  ['Redis 7', '10.0.0.2:6379@16379,db.internal slave - 0 0 1 connected'],
  ['Valkey 9', '10.0.0.2:6379@16379,,shard-id=5c,availability-zone=x:1 slave - 0 0 1 connected'],
])('the address of %s is read', (_system, fields) => {
  expect(nodeOf(fields)).toMatchObject({ place: { host: '10.0.0.2', port: 6379 } });
});

test('a node that was only introduced is no member', () => {
  expect(nodeOf('10.0.0.2:6379@16379 handshake - 0 0 0 connected')).toBeUndefined();
});

test('a node that never met another one has the address that was asked', () => {
  const text = `${A} :6379@16379 myself,master - 0 0 0 connected`;
  expect(parseClusterView(text, ASKED_AT)?.nodes.get(A)?.place).toEqual(ASKED_AT);
});

test('changed text is refused or read, but never throws', async () => {
  const at = fc.integer({ min: 0, max: TEXT.length });
  const piece = fc.oneof(fc.string(), fc.constantFrom(' ', '\n', ',', ':', '-', '[', '__proto__'));
  await fc.assert(
    fc.property(fc.array(fc.tuple(at, at, piece), { maxLength: 5 }), (edits) => {
      const text = edits.reduce((old, [i, j, put]) => old.slice(0, i) + put + old.slice(j), TEXT);
      const view = parseClusterView(text, ASKED_AT);
      const names = view === undefined ? [] : mergeViews([view]).map(({ name }) => name);
      expect(names.every((name) => /^[0-9a-f]{40}$/.test(name))).toBe(true);
    }),
  );
});
