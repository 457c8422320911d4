import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { load } from '../../../../test/mutations/mutate.ts';
import { root } from '../../../../test/support/ensure-built.ts';
import { Program } from '../../../../test/support/program.ts';
import { widthOf } from '../../../cli/text/width.ts';
import { AntiEntropy } from '../../../features/state/sync/anti-entropy.ts';
import { VIEWS } from '../experiments/views.ts';
import { STOP_NAMES } from './stops.ts';
import { describeStop, runStop } from './visit.ts';

const program = new Program();
const numbersIn = (text: string) => text.match(/\d+(\.\d+)?/g)!;

test.for(STOP_NAMES)('%s holds, its command repeats it, and sabotage is noticed', async (name) => {
  const shown = await runStop(name, { lang: 'en', seed: 2, workers: 1 });
  const { command, holds, table } = describeStop(name, shown);
  expect(holds).toBe(true);
  const { out } = program.run(command.split(' ').slice(1));
  expect(numbersIn(out)).toEqual(expect.arrayContaining(numbersIn(table.replaceAll(/± \S+/g, ''))));

  // Settings get each other's results, every request succeeds, and no pull does.
  const runs = shown.runs.map((run, i) => {
    const text = JSON.stringify(shown.runs.at(-1 - i)!.result)
      .replaceAll('"delayMs":null', '"delayMs":1')
      .replaceAll('"by":"pull"', '"by":null');
    return { ...run, result: JSON.parse(text) };
  });
  expect(describeStop(name, { ...shown, runs })).toMatchObject({
    holds: false,
    result: expect.stringContaining("doesn't support"),
  });
});

const visit = async (name: 'rumors' | 'quorum') =>
  describeStop(name, await runStop(name, { lang: 'en', seed: 1, workers: 1 }));

test("rumors fails if anti-entropy doesn't pull", async () => {
  const planted = load(root, ['lab/cli/experiments/rumor.ts'], {
    id: 'anti-entropy-does-not-pull',
    what: 'anti-entropy only pushes',
    file: 'lab/studies/rumor/anti-entropy.ts',
    text: 'Math.min(1, informed / limit)',
    instead: '0',
  });
  vi.spyOn(VIEWS, 'rumor').mockResolvedValue(planted as never);
  onTestFinished(() => void vi.restoreAllMocks());
  const { figures, holds } = await visit('rumors');
  expect(holds).toBe(false);
  expect(figures['repairResidue']).toBeGreaterThan(0);
});

test("quorum fails if nodes don't sync after the partition", async () => {
  vi.spyOn(AntiEntropy.prototype, 'handleMessage').mockReturnValue(undefined);
  onTestFinished(() => void vi.restoreAllMocks());
  const { figures, holds } = await visit('quorum');
  expect([holds, figures['writes']]).toEqual([false, 100]);
  expect(figures['everywhere']).toBeLessThan(100);
});

test('one unfinished run is enough to withhold a claim', async () => {
  const shown = await runStop('faults', { lang: 'en', seed: 1, workers: 1 });
  const [first, ...others] = shown.runs;
  const runs = [{ ...first!, result: { rounds: null } }, ...others];
  expect(describeStop('faults', { ...shown, runs }).holds).toBe(false);
});

test.for(['en', 'zh'])('the tour fits 80 columns, and its report has every chart: %s', (lang) => {
  const report = join(program.folder, 'tour.html');
  const { code, out } = program.run(['sim', 'tour', '--lang', lang, '--report', report]);
  expect([code, out.match(/^✓/gm)?.length]).toEqual([0, 12]);
  expect(out.split('\n').filter((line) => widthOf(line) > 80)).toEqual([]);
  const page = readFileSync(report, 'utf8');
  expect(page.match(/<figure>/g)).toHaveLength(12);
  const ids = (pattern: RegExp) => Array.from(page.matchAll(pattern), ([, id]) => id);
  expect(ids(/<a href="#(.*?)"/g)).toEqual(ids(/<h2 id="(.*?)"/g));
  expect(new Set(ids(/<h2 id="(.*?)"/g)).size).toBe(12);
});

test('one stop can run alone, and an unknown one lists them all', () => {
  const { out } = program.run(['sim', 'tour', 'redis', '--json']);
  expect(JSON.parse(out)).toMatchObject([{ stop: 'redis', figures: { minorityFailedMs: null } }]);
  expect(program.run(['sim', 'tour', '11', '--json']).out).toBe(out);
  const { code, error } = program.run(['sim', 'tour', 'nowhere']);
  expect([code, STOP_NAMES.filter((name) => !error.includes(name))]).toEqual([2, []]);
});

test('a report path that is a folder is refused before anything runs', () => {
  const report = join(program.folder, 'folder.html');
  mkdirSync(report);
  const { code, error, out } = program.run(['sim', 'tour', '--report', report]);
  expect([code, out, error]).toEqual([2, '', expect.stringContaining('is a folder')]);
});
