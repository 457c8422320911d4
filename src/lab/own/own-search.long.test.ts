import { expect, test } from 'vitest';
import { search, type SearchOptions } from '../api/own-protocols.ts';
import type { GossipWorld, LabProgram } from './gossip-program.ts';

const quick = (design: SearchOptions['design'], options?: Partial<SearchOptions>) =>
  search({ design, seeds: 20, settleMs: 20_000, ...options });

/** The last write wins. `show` picks what `values()` shows of a row. */
const replica =
  (show = (row: unknown[]) => row[1]): LabProgram =>
  (node) => {
    const rows = new Map<string, [number, string]>();
    const merge = ([key, row]: [string, [number, string]]) =>
      row[0] > (rows.get(key)?.[0] ?? -1) && rows.set(key, row);
    node.every(2000, () => node.peers.forEach((peer) => node.send(peer, [...rows])));
    return {
      receive: (list) => list.forEach(merge),
      write: (key, value) => merge([key, [10 * node.now + node.index, value]]),
      values: () => Object.fromEntries([...rows].map(([key, row]) => [key, show(row)])),
      state: () => rows.size,
    };
  };

const detector =
  (silent: 'suspect' | 'dead'): LabProgram =>
  (node) => {
    const heard = new Map<string, number>();
    node.every(2000, () => node.peers.forEach((peer) => node.send(peer, 'beat')));
    return {
      receive: (_, from) => heard.set(from, node.now),
      members: () =>
        Object.fromEntries(
          [...heard].map(([name, ms]) => [name, node.now - ms > 9000 ? silent : 'alive']),
        ),
    };
  };

test('the verdict names the checks, and only the faults that happened', async () => {
  expect(await quick(replica(), { seeds: 10 })).toEqual({
    violations: [],
    warnings: [],
    checked: ['values'],
    faults: ['loss', 'crash', 'link'],
    seeds: 10,
  });
});

test('agreeing on a value that nobody wrote fails, and the story points to check', async () => {
  const { violations } = await quick(replica((row) => row[0]));
  expect(violations[0]!.story).toMatch(/nobody wrote.\nState of n\d: 1\n.*export check/);
});

test('a crashed member may not stay suspect', async () => {
  const { violations } = await quick(detector('suspect'));
  expect(violations[0]!.message).toMatch(/stopped n\d as suspect/);
});

test('a warning is reported once, and fails a strict search', async () => {
  const { violations, warnings } = await quick(detector('dead'));
  expect([violations.length, warnings.length]).toEqual([0, 1]);
  expect((await quick(detector('dead'), { strict: true })).violations).toEqual(warnings);
});

test('check replaces the built-in checks', async () => {
  const design = { default: replica((row) => row[0]), check() {} };
  expect(await quick(design)).toMatchObject({ violations: [], checked: ['check'] });
});

test('shrinking keeps names contiguous, and keeps the fault that is the cause', async () => {
  // With fewer than three nodes, this check fails for another reason.
  const check = ({ states }: GossipWorld) => {
    if (Object.keys(states).length < 3) throw new Error('no quorum');
  };
  const design = { default: replica(), check, faults: ['crash'] };
  const [found] = (await quick(design, { nodes: 4, seeds: 60 })).violations;
  expect(found!.scenario).toMatchObject({
    nodes: [{ name: 'n0' }, { name: 'n1' }, { name: 'n2' }],
    faults: [{ type: 'crash' }],
  });
  expect(found!.story).toMatch(/crashed.\n.*own-search.long.test.ts:\d+: no quorum\nState of/);
  expect((await quick(design, { nodes: 4, faults: [] })).violations).toEqual([]);
});

test('crashes never disconnect a sparse topology', async () => {
  const result = await quick(replica(), { topology: 'line', faults: ['crash', 'link'], seeds: 40 });
  expect(result).toMatchObject({ violations: [], faults: ['crash'] });
});

test.for<[string, object]>([
  ['nothing to check', { default: () => ({ receive() {} }) }],
  ['needs an agent that returns state()', { default: detector('dead'), check() {} }],
  ['did you mean partition?', { faults: ['partiton'] }],
  ['it returned false', { check: () => false }],
  ['do not use async', { async check() {} }],
  ['round 0: it modifies its input', { check: (world: object) => Object.assign(world, { a: 1 }) }],
])('refuses a module: %s', async ([text, exports]) => {
  await expect(quick({ default: replica(), ...exports })).rejects.toThrow(text);
});
