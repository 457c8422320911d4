import { readFileSync, writeFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { hearsay, scratch } from '../../../../test/support/sim-command.ts';
import { Progress } from '../progress/progress.ts';

afterEach(() => {
  process.exitCode = undefined;
  vi.restoreAllMocks();
});

const SCENARIO = 'nodes: 4\ntimeline: [{ atMs: 2s, type: crash, node: n2 }]\nuntilMs: 5s\n';

/** Runs `hearsay sim …` in a new folder, and counts the runs that it computes. */
function workplace() {
  const at = scratch();
  at('a.yaml', SCENARIO);
  const step = vi.spyOn(Progress.prototype, 'step');
  const sim = async (line: string) => {
    step.mockClear();
    process.exitCode = undefined;
    const words = line.split(' ').map((word) => (/\.(yaml|jsonl)$/.test(word) ? at(word) : word));
    const result = await hearsay('sim', ...words);
    const code = result.code || (process.exitCode ?? 0);
    return { ...result, code, computed: step.mock.calls.length };
  };
  return { at, sim, read: (name: string) => readFileSync(at(name), 'utf8') };
}

test.for(['sweep a.yaml', 'rumor'])('%s adds seeds and values, and loses no run', async (name) => {
  const { sim } = workplace();
  const computed = async (flags: string): Promise<number> => {
    const resumed = await sim(`${name} ${flags} --json --out all.jsonl --resume`);
    expect(resumed.out).toBe((await sim(`${name} ${flags} --json`)).out);
    expect((await sim('merge all.jsonl --json')).out).toBe(resumed.out);
    return resumed.computed;
  };
  expect(await computed('--nodes 5 --runs 2')).toBe(2);
  expect(await computed('--nodes 5 --runs 3')).toBe(1);
  expect(await computed('--nodes 4,5 --runs 3')).toBe(3);
  expect(await computed('--nodes 4 --runs 1 --seed 2')).toBe(0);
  expect(await computed('--nodes 4 --runs 1 --loss 0.1')).toBe(1);
  expect(await computed('--nodes 5,4 --runs 3')).toBe(0);
});

test('an edited scenario runs again, unless only its title has changed', async () => {
  const { at, sim } = workplace();
  const computed = async (scenario: string): Promise<number> => {
    at('a.yaml', scenario);
    return (await sim('sweep a.yaml --nodes 4 --runs 2 --out all.jsonl --resume')).computed;
  };
  expect(await computed(SCENARIO)).toBe(2);
  expect(await computed(SCENARIO.replace('2s', '3s'))).toBe(2);
  expect(await computed(`title: Crash\n${SCENARIO}`)).toBe(0);
});

const SWEEP = 'sweep a.yaml --nodes 4,5 --runs 4';

test('merge names the shards that are missing or unfinished, and fails', async () => {
  const { at, read, sim } = workplace();
  for (const n of [1, 2, 3, 4]) await sim(`${SWEEP} --shard ${n}/4 --out ${n}.jsonl`);
  at('short.jsonl', read('3.jsonl').replace(/.*\n$/, ''));
  expect(await sim('merge 1.jsonl short.jsonl 4.jsonl --out some.jsonl')).toMatchObject({
    code: 1,
    error: expect.stringMatching(/3 of 8 .* shards 2\/4, 3\/4\n$/s),
  });
  expect((await sim('merge some.jsonl 2.jsonl')).error).toMatch(/shard 3\/4\n$/);
  expect(await sim('merge some.jsonl 2.jsonl 3.jsonl')).toMatchObject({ code: 0, error: '' });
});

test('different plans do not merge, but a larger plan reuses both', async () => {
  const { at, read, sim } = workplace();
  await sim('sweep a.yaml --nodes 4 --runs 4 --out 1.jsonl');
  await sim('sweep a.yaml --nodes 5 --runs 4 --out 2.jsonl');
  const error = expect.stringContaining('2.jsonl:1: ');
  expect(await sim('merge 1.jsonl 2.jsonl')).toMatchObject({ code: 2, error });
  at('both.jsonl', read('1.jsonl') + read('2.jsonl'));
  expect(await sim(`${SWEEP} --out both.jsonl --resume`)).toMatchObject({ code: 0, computed: 0 });
  await sim('merge 1.jsonl --out 2.jsonl');
  expect(await sim(`${SWEEP} --out 2.jsonl --resume`)).toMatchObject({ code: 0, computed: 0 });
});

test.for([
  [1, /"runs":8/, '"runs":7'],
  [1, /"version":2/, '"version":1'],
  [1, /"releases":\[.*?\]/, '"releases":["9.0.0"]'],
  [3, /"seed":2/, '"seed":7'],
  [2, /"falseDeaths":0/, '"falseDeaths":1'],
  [2, /,"id":.*/, '}'],
  [2, /"traceHash".*/, ''],
] as const)('an edit in line %s of %s is named', async ([line, from, to]) => {
  const { at, read, sim } = workplace();
  await sim(`${SWEEP} --out all.jsonl`);
  const edited = read('all.jsonl').replace(from, to);
  at('all.jsonl', edited);
  const error = expect.stringContaining(`all.jsonl:${line}: `);
  for (const command of ['merge all.jsonl', `${SWEEP} --out all.jsonl --resume`])
    expect(await sim(command)).toMatchObject({ code: 2, error });
  expect(read('all.jsonl')).toBe(edited);
});

test('a line that was cut off is named, and only its run is repeated', async () => {
  const { at, read, sim } = workplace();
  await sim(`${SWEEP} --out all.jsonl`);
  const whole = read('all.jsonl');
  writeFileSync(at('all.jsonl'), whole.slice(0, -9));
  const error = expect.stringContaining('all.jsonl:9: ');
  expect(await sim('merge all.jsonl')).toMatchObject({ code: 1, error });
  const resumed = await sim(`${SWEEP} --out all.jsonl --resume`);
  expect(resumed).toMatchObject({ code: 0, computed: 1, error });
  expect(read('all.jsonl')).toBe(whole);
});

const oldFile = (release: string, run: number): string =>
  `{"type":"hearsay-sweep","version":1,"plan":"e1","runs":2,"releases":["${release}"],` +
  '"experiment":{"name":"load","given":{"nodes":[4]},"runs":2,"seed":1,"varied":[]}}\n' +
  `{"run":${run},"seed":${run + 1},"settings":{"design":"serf","nodes":4,"loss":0},` +
  '"result":{"bytesPerNodePerSecond":318,"messagesPerNodePerSecond":2}}\n';

test('an earlier release is named in every format, and never mixed with another', async () => {
  const { at, read, sim } = workplace();
  at('1.jsonl', oldFile('0.7.0', 0));
  at('2.jsonl', oldFile('0.7.0', 1));
  at('other.jsonl', oldFile('0.6.0', 1));
  expect((await sim('merge 1.jsonl 2.jsonl --json --out all.jsonl')).error).toContain('0.7.0');
  for (const format of ['', ' --chart=-'])
    expect((await sim(`merge all.jsonl${format}`)).out).toContain('0.7.0');
  for (const line of [
    'merge 1.jsonl other.jsonl',
    'merge 1.jsonl --out other.jsonl',
    'load --nodes 4 --out other.jsonl --resume',
  ])
    expect(await sim(line)).toMatchObject({ code: 2, error: expect.stringContaining('0.6.0') });
  expect(read('other.jsonl')).toBe(oldFile('0.6.0', 1));
});

test('a sweep stops instead of overwriting what another process has saved', async () => {
  const { at, read, sim } = workplace();
  await sim('sweep a.yaml --nodes 6 --runs 2 --out other.jsonl');
  vi.spyOn(Progress.prototype, 'step').mockImplementationOnce(() =>
    writeFileSync(at('all.jsonl'), read('other.jsonl')),
  );
  const { code, error } = await sim(`${SWEEP} --workers 1 --out all.jsonl`);
  expect([code, read('all.jsonl')]).toEqual([2, read('other.jsonl')]);
  expect(error).toContain('another process');
});
