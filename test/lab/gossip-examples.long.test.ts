/** The examples reproduce published results, pass the search, and have checks that can fail. */
import { expect, test } from 'vitest';
import { experiment } from '../../src/lab/api/experiment.ts';
import { search, simulate } from '../../src/lab/api/own-protocols.ts';
import { mean } from '../../src/lab/basics/statistics.ts';
import { example } from './edited-example.ts';

function expectNear(actual: number | null | undefined, published: number): void {
  expect(actual).toBeGreaterThan(0.9 * published);
  expect(actual).toBeLessThan(1.1 * published);
}

test.for([
  ['grid', 27.8, 791],
  ['tree', 11.99, 505],
] as const)('flooding a %s matches Maelstrom', async ([topology, perOperation, latencyMs]) => {
  const design = await example('flood');
  const { totals } = await simulate({
    design,
    topology,
    nodes: 25,
    latency: 100,
    rate: 10,
    rounds: 20,
  });
  // Half of its operations are reads, which send nothing.
  expectNear(totals['messagesPerWrite'], 2 * perOperation);
  expectNear(totals['valueKnown100Ms'], latencyMs);
});

test.for([
  [1, 18, 1.7, 10],
  [2, 3.7, 3.3, 15],
  [3, 1.1, 4.5, 30],
] as const)('feedback with k = %i matches Demers et al.', async ([k, residue, traffic, runs]) => {
  const design = await example('feedback');
  const ends: Record<string, number>[] = [];
  for (let seed = 1; seed <= runs; seed++) {
    const { measures } = await simulate({ design, options: { k }, nodes: 1000, rounds: 25, seed });
    ends.push(measures.at(-1)!);
  }
  expectNear(mean(ends.map((end) => end['residuePercent']!)), residue);
  expectNear(mean(ends.map((end) => end['traffic']!)), traffic);
});

test('averaging shrinks the variance by 1/(2√e) per round', async () => {
  const design = await example('average');
  const { measures } = await simulate({ design, nodes: 1000, rounds: 20, latency: 1 });
  expectNear(measures.at(-1)!['factor'], 1 / (2 * Math.sqrt(Math.E)));
});

test('Cyclon has more even in-degrees than a random graph', async () => {
  const { measures } = await simulate({ design: await example('cyclon'), nodes: 500, rounds: 30 });
  expectNear(measures.at(-1)!['inDegreeMean'], 20);
  expect(measures.at(-1)!['inDegreeStdDev']).toBeLessThan(0.75 * measures[0]!['inDegreeStdDev']!);
});

test('a hierarchy needs fewer contacts than flat gossip, but fails after a crash', async () => {
  const design = await example('hierarchy');
  const run = async (layout: string) => {
    const options = { layout };
    const { measures, totals } = await simulate({ design, options, nodes: 85, rounds: 20 });
    const { violations } = await search({ design, options, faults: ['crash'], seeds: 20 });
    expect(totals['valueMissedPercent']).toBe(0);
    return { contacts: measures.at(-1)!['contactsMax'], violations: violations.length };
  };
  expect(await run('tree')).toEqual({ contacts: 5, violations: 1 });
  const flat = await run('flat');
  expect(flat.contacts).toBeGreaterThan(25);
  expect(flat.violations).toBe(0);
});

test.for([
  [1, 'fresh'],
  [5, 'stale'],
] as const)('after round %i, a rumor is %s', async ([rounds, status]) => {
  const { states } = await simulate({ design: await example('rumor'), rounds });
  expect(states['n0']).toMatchObject({ x: { value: 'A', status } });
});

test.for(['average', 'cyclon', 'feedback', 'flood', 'heartbeat', 'hierarchy', 'replicas', 'swim'])(
  '%s passes a strict search with combined faults',
  async (name) => {
    const design = await example(name);
    expect((await search({ design, seed: 100, seeds: 24, strict: true })).violations).toEqual([]);
  },
);

test.for([
  ['average', 'but the average is', 'value -= amount;', ''],
  ['cyclon', 'is in its own view', 'name === node.name || ', ''],
  ['cyclon', 'which has crashed', 'view.delete(name);', ''],
  [
    'cyclon',
    'the overlay has split',
    /const rejoins = .*/,
    'if (view.size === 0) return; const rejoins = false;',
  ],
  ['feedback', 'is still spreading', 'misses + 1', '1'],
  ['flood', 'but missing', 'peer !== from', 'peer > node.name'],
  ['hierarchy', 'but missing', "sendRecords(from, 'reply')", ''],
  ['swim', 'runs, but', 'incarnation + 1', 'incarnation'],
] as const)('a bug planted in %s is reported as "%s"', async ([name, message, ...edit]) => {
  const { violations } = await search({ design: await example(name, edit), seeds: 60 });
  expect(violations[0]?.message).toContain(message);
});

test.for(['flood', 'hierarchy', 'replicas'])('%s spreads one write on any graph', async (name) => {
  const design = await example(name);
  const topology = ['full', 'tree', 'grid', 'ring'] as const;
  const rows = await experiment('converge', { design, nodes: 36, topology, runs: 3 });
  expect(rows.filter(({ converged }) => converged)).toHaveLength(12);
  const timeOn = (graph: string) =>
    mean(rows.filter((row) => row.topology === graph).map(({ timeMs }) => timeMs!));
  expect(timeOn('ring')).toBeGreaterThan(1.5 * timeOn('full'));
});

test('the cost of a write ends with its spread, not with the round', async () => {
  const design = await example('replicas', ['node.every(intervalMs', 'node.every(20']);
  const rows = await experiment('converge', { design, nodes: 16, interval: [20, 500], runs: 1 });
  expect(rows[1]!.messagesPerNode).toBe(rows[0]!.messagesPerNode);
});

test("a write that some nodes never get doesn't count as spread", async () => {
  const design = await example('flood', ['peer !== from', "peer !== 'n3'"]);
  const rows = await experiment('converge', { design, nodes: 4, runs: 1 });
  expect(rows).toMatchObject([{ converged: false, timeMs: null }]);
});
