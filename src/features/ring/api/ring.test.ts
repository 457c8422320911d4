import { expect, test, vi } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { withCode } from '../../../../test/support/with-code.ts';
import { SILENT } from '../../../core/logger.ts';
import type { Ring, RingMove } from './ring.ts';

const KEYS = Array.from({ length: 4000 }, (_, i) => `key-${i}`);
const ownersIn = (ring: Ring) => KEYS.map((key) => ring.ownerOf(key)?.name);

test('all members agree, shares are even, and owners never change between releases', async () => {
  const { nodes } = await worldCluster(['a', 'b', 'c', 'd']);
  const owners = ownersIn(nodes.a.ring('r'));
  for (const node of Object.values(nodes)) {
    const ring = node.ring('r');
    expect(ownersIn(ring)).toEqual(owners);
    expect(Math.abs(KEYS.filter((key) => ring.isMine(key)).length - 1000)).toBeLessThan(100);
  }
  expect(ownersIn(nodes.a.ring('other'))).not.toEqual(owners);
  expect(owners.slice(0, 24).join('')).toMatchInlineSnapshot(`"cbadcddcbacacbcbddcadbcc"`);
});

test('only the keys of a failed member move, to their second owner', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c', 'd']);
  const moved = vi.fn<(move: RingMove) => void>();
  const ring = nodes.a.ring('r').on('moved', moved);
  const before = KEYS.map((key) => ring.owners(key, 2).map(({ name }) => name));
  world.crash('d');
  await world.until(() => nodes.a.members.size === 3);
  expect(ownersIn(ring)).toEqual(before.map(([first, second]) => (first === 'd' ? second : first)));
  expect(moved).not.toHaveBeenCalled();
  await world.run(10_000);
  expect(moved.mock.calls).toMatchObject([[{ added: [], removed: [{ name: 'd' }] }]]);
  expect(KEYS.map((key) => moved.mock.calls[0]![0].ownerBefore(key)?.name)).toEqual(
    before.map(([first]) => first),
  );
});

test('a ring follows tags, and is empty while its node has left', async () => {
  const { nodes, world } = await worldCluster(['a', 'b']);
  const sets: string[] = [];
  const ring = nodes.a.ring('r', { where: { role: 'worker' } });
  ring.on('moved', ({ members }) => sets.push(members.map(({ name }) => name).join('')));
  expect(ring.ownerOf('k')).toBeUndefined();
  nodes.a.setTags({ role: 'worker' });
  expect(ring.isMine('k')).toBe(true);
  await world.run(2000);
  nodes.b.setTags({ role: 'worker', large: 'x'.repeat(2000) });
  await world.run(5000);
  await world.until(nodes.a.leave());
  await world.until(nodes.a.join());
  await world.run(5000);
  expect(sets).toEqual(['a', 'ab', '', 'ab']);
});

test('wrong use is refused', async () => {
  const { a } = (await worldCluster(['a'])).nodes;
  expect(() => a.ring('r', { role: 'worker' } as never)).toThrow(
    withCode('BAD_OPTION', /role: .*where/),
  );
  expect(() => a.ring('r').ownerOf(7 as never)).toThrow(withCode('KEY_UNUSABLE', 'key: '));
  expect(() => a.ring('r').on('move' as never, vi.fn())).toThrow(
    withCode('BAD_OPTION', /move: .*moved/),
  );
});

test('members own keys by weight, and a new weight moves only the difference', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  const moved = vi.fn<(move: RingMove) => void>();
  const ring = nodes.a.ring('r', { weightTag: 'cores' }).on('moved', moved);
  let before = ownersIn(nodes.a.ring('r'));
  expect(ownersIn(ring)).toEqual(before);
  for (const weight of [2.5, 6]) {
    nodes.c.setTags({ cores: `${weight}` });
    await world.run(3000);
    const owners = ownersIn(ring);
    const share = owners.filter((name) => name === 'c').length / KEYS.length;
    expect(Math.abs(share - weight / (weight + 2))).toBeLessThan(0.02);
    expect(new Set(owners.filter((name, i) => name !== before[i]))).toEqual(new Set('c'));
    expect(KEYS.map((key) => moved.mock.lastCall![0].ownerBefore(key)?.name)).toEqual(before);
    expect(KEYS.map((key) => ring.owners(key, 1)[0]!.name)).toEqual(owners);
    expect(ownersIn(nodes.b.ring('r', { weightTag: 'cores' }))).toEqual(owners);
    before = owners;
  }
  expect(moved).toHaveBeenCalledTimes(2);
  expect(before.slice(0, 24).join('')).toMatchInlineSnapshot(`"ccccccccbccacccbcccacccc"`);
});

test.each(['0', 'NaN', '-1', 'Infinity', '1,5', ''])(
  'the weight %j owns no keys',
  async (cores) => {
    const logger = { ...SILENT, warn: vi.fn<() => void>() };
    const { nodes } = await worldCluster(['a', 'b'], { logger });
    logger.warn.mockClear();
    nodes.a.setTags({ cores });
    expect(new Set(ownersIn(nodes.a.ring('r', { weightTag: 'cores' })))).toEqual(new Set('b'));
    expect(logger.warn).toHaveBeenCalledTimes(cores === '0' ? 0 : 1);
  },
);
