import { expect, test } from 'vitest';
import { hearsay } from '../../../../test/support/sim-command.ts';
import { PAPER } from '../charts/chart.ts';
import { pointsOf, slopeKey, theoryKey, withFittedSlopes } from '../charts/setting-points.ts';
import { unitsOf } from '../text/setting-units.ts';
import { view as rumor } from '../experiments/rumor.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { measuresOf, theoryLabel } from './shown.ts';

async function chartOf(line: string): Promise<{ svg: string; texts: string[] }> {
  const { out: svg } = await hearsay(...`sim ${line} --chart -`.split(' '));
  return { svg, texts: Array.from(svg.matchAll(/>([^<]+)<\/text>/g), ([, text]) => text!) };
}

test('only the points of the model are hollow, and the footnote says so', async () => {
  const line = 'converge --mode push --fanout 3 --nodes 5,10,20 --runs 1 --engine';
  const both = await chartOf(`${line} model,packets`);
  expect(both.svg.match(new RegExp(`<path [^>]*fill="${PAPER}"`, 'g'))).toHaveLength(3);
  expect(both.texts.join(' ')).toContain('Hollow markers: from a model');
  expect((await chartOf(`${line} packets`)).svg).not.toMatch(new RegExp(`${PAPER}|Hollow`));
});

test('bars from the model have a star', async () => {
  const { texts } = await chartOf(
    'converge --mode push --fanout 3 --nodes 5 --engine model,packets',
  );
  expect(texts.filter((text) => /\d\*$/.test(text))).toHaveLength(
    texts.filter((text) => text === 'model').length,
  );
  expect(texts.join(' ')).toMatch(/\d\* .*\* From a model/);
});

test('a formula with an unknown constant keeps its slope, and moves to its own line', () => {
  const samples = [2, 3].flatMap((fanout) =>
    [1, 2, 3].map((nodes) => ({
      settings: { nodes, fanout },
      measures: {
        rounds: 10 * fanout + 2 * nodes,
        [theoryKey('rounds')]: nodes,
        [slopeKey('rounds')]: Number(fanout === 2),
      },
    })),
  );
  const units = unitsOf(samples, SIM_TEXTS.en);
  const points = pointsOf(samples, 'rounds', { x: 'nodes', lines: ['fanout'], units });
  expect(withFittedSlopes(points, true).map(({ theory }) => theory)).toEqual([23, 24, 25, 1, 2, 3]);
});

test.each(['en', 'zh'] as const)('a slope is drawn only by cluster size: %s', async (lang) => {
  const { caption } = SIM_TEXTS[lang].sweep.lineChart;
  const dotted = 'stroke-dasharray="1,4"';
  const bySize = await chartOf(`rumor --nodes 10,100 --runs 1 --lang ${lang}`);
  expect(bySize.svg).toContain(dotted);
  expect(bySize.texts).toContain(caption(new Set(['slope'])));
  const byFanout = await chartOf(`rumor --nodes 100 --fanout 1,2 --runs 1 --lang ${lang}`);
  expect(byFanout.svg).not.toContain(dotted);
});

test('an exact formula is called theory, and one that lacks a constant says so', () => {
  const labelOf = (stop: string, key: string): string => {
    const settings = { mode: 'push', nodes: 100, fanout: 2, loss: 0, stop };
    const runs = [{ run: 0, seed: 1, settings, result: { messagesPerNode: 2 } }];
    const shown = {
      given: {},
      varied: [],
      runs,
      view: rumor,
      texts: SIM_TEXTS.en,
      lang: 'en',
    } as const;
    return theoryLabel(shown, measuresOf(shown, [key]));
  };
  expect(labelOf('infect-and-die', 'residue')).toBe('theory');
  expect(labelOf('none', 'rounds')).toBe('theory (slope only)');
});

test('traffic that grows with the cluster has two logarithmic axes', async () => {
  const { texts } = await chartOf('detect --nodes 3,10,30 --measure bytesPerNodePerSecond');
  expect(texts).toEqual(
    expect.arrayContaining(['nodes (logarithmic)', 'bytes/node/s (logarithmic)']),
  );
});

test('axes and legends show units', async () => {
  const { texts } = await chartOf('detect --nodes 4 --loss 0,10% --suspect-after 1s,1250ms,2s');
  expect(texts).toEqual(expect.arrayContaining(['suspect after', '1 s', '1.25 s', '0 %', '10 %']));
});

test('detect charts its time beside its false positives, unless a measure is chosen', async () => {
  const titlesOf = async (flags: string): Promise<string[]> => {
    const { texts } = await chartOf(`detect --nodes 4 ${flags}`);
    return texts.flatMap((text) => /^(listed as dead|false \w+) (by all|\/)/.exec(text)?.[1] ?? []);
  };
  const all = ['listed as dead', 'false suspicions', 'false deaths'];
  expect(await titlesOf('--loss 0,30% --suspect-after 1s,2s')).toEqual(all);
  expect(await titlesOf('--loss 0,30%')).toEqual(all);
  expect(await titlesOf('--loss 0,30% --crash 0')).toEqual(all.slice(1));
  // A chosen measure names the chart as well as the y axis.
  expect(await titlesOf('--loss 0,30% --measure falseDeathsPerNodeHour')).toEqual([all[2], all[2]]);
});
