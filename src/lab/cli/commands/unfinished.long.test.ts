/** `sim run` and `sim sweep` say what didn't finish, and share their flags and warnings. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hearsay, scratch } from '../../../../test/support/sim-command.ts';

const CHURN = { atMs: 2000, type: 'churn', rate: '30/min' };
const CRASH = { atMs: 2000, type: 'crash', node: '10%' };

async function sim(words: string, entry: object, more = {}) {
  const base = { design: 'heartbeat', nodes: 10, start: 'converged', untilMs: 35_000 };
  const file = scratch()('a.json', JSON.stringify({ ...base, timeline: [entry], ...more }));
  const [command, ...flags] = words.split(' ');
  const result = await hearsay('sim', command!, file, '--workers', '1', '--runs', '1', ...flags);
  return { ...result, text: `${result.out} ${result.error}`.replaceAll(/\s+/g, ' ') };
}

test.for([
  [{ ...CRASH, node: '40%', forMs: 3000 }, {}, /4 of 4 crashes never .* at least 3 s/],
  [CHURN, {}, /\d of \d+ crashes never .* lower bounds/],
  [{ ...CHURN, forMs: 6000 }, {}, /let the churn run longer/],
  [{ ...CHURN, forMs: 60_000 }, {}, /lasts until 62 s, but the run ends at 35 s/],
  [{ ...CRASH, node: '1%' }, {}, /1% hit 1 of 10/],
  [{ ...CRASH, node: '0%' }, {}, /0% hit 0 of 10/],
  [{ ...CRASH, node: '70%' }, { design: 'akka' }, /shut down 3 nodes/],
] as const)('both commands warn of %j', async ([entry, more, warning]) => {
  for (const command of ['run', 'sweep --nodes 10'])
    expect((await sim(command, entry, more)).text).toMatch(warning);
});

test('a time that leaves out recent crashes is marked as a lower bound', async () => {
  expect((await sim('run', CHURN)).out).toMatch(/^crash known to 50 %, ms +≥ \d+/m);
  expect((await sim('sweep --nodes 10,12 --measure crashKnown50Ms', CHURN)).out).toMatch(/10 +≥ /);
});

test.for([
  ['--vary timeline.0.forMs=10s,120s', /timeline.0.forMs=120000: .* raise `untilMs`/],
  ['--vary network.latency=10ms,1s --latency 5ms', /already sets network.latency/],
  ['--vary network.latency.ms=1,2 --latency 5ms', /already sets network.latency.ms/],
] as const)('%s is refused', async ([flags, error]) => {
  expect(await sim(`sweep ${flags}`, CHURN)).toMatchObject({
    code: 2,
    text: expect.stringMatching(error),
  });
});

test('a sweep can start without churn, and sorts rates in different units', async () => {
  const { out } = await sim('sweep --vary timeline.0.rate=5%/s,0,3/min --json', CHURN);
  const rows = JSON.parse(out) as { settings: object; measures: { staleMembers: number } }[];
  expect(rows.flatMap(({ settings }) => Object.values(settings))).toEqual([0, '3/min', '5%/s']);
  expect(rows[0]!.measures.staleMembers).toBe(0);
});

test('run resumes the file of a sweep, and charts the errors over time', async () => {
  const file = scratch();
  const flags = `--vary timeline.0.rate=10/min,30/min --out ${file('a.jsonl')} --resume`;
  await sim(`sweep ${flags}`, CHURN);
  const saved = readFileSync(file('a.jsonl'), 'utf8');
  const { out } = await sim(`run ${flags} --chart ${file('a.svg')}`, CHURN);
  expect(readFileSync(file('a.jsonl'), 'utf8')).toBe(saved);
  expect(out.match(/^--vary timeline.0.rate=\d+\/min$/gm)).toHaveLength(2);
  expect(readFileSync(file('a.svg'), 'utf8')).toContain('member lists over time');
});

test('show takes a built-in design', async () => {
  const file = scratch()('a.json', JSON.stringify({ nodes: 4, timeline: [CRASH] }));
  const shown = async (...flags: string[]) => hearsay('sim', 'show', file, ...flags);
  const [akka, own] = [await shown('--design', 'akka'), await shown()];
  expect([akka.code, akka.out === own.out]).toEqual([0, false]);
});
