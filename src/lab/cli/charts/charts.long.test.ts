import { readFileSync, statSync } from 'node:fs';
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { scratch } from '../../../../test/support/sim-command.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { lineChart } from './setting-charts.ts';
import { sizeOf } from './frame.ts';
import { htmlReport } from '../reports/html-report.ts';
import { pngProblem, chartSvg } from './render-chart.ts';
import { checkOutputFlags, writeResultFiles, type OutputFlags } from '../runner/result-files.ts';

const samples = [5, 50].flatMap((nodes) =>
  [2, 3].map((fanout) => ({ settings: { nodes, fanout }, measures: { rounds: nodes / fanout } })),
);
const chart = lineChart(
  samples,
  'nodes',
  { key: 'rounds', label: 'rounds', digits: 1 },
  SIM_TEXTS.en,
);
const report = { title: 'A question?', summary: 'An answer.', charts: [chart], table: 'a  b' };

test('a chart is the same SVG each time, with its labels and units', async () => {
  const svg = await chartSvg(chart);
  expect(svg).toMatch(/^<svg /);
  for (const text of [chart.title, 'nodes (logarithmic)', 'rounds', 'fanout'])
    expect(svg).toContain(text);
  expect(await chartSvg(chart)).toBe(svg);
});

test.each([
  ['English', 'A long caveat about the model. '],
  ['Chinese', '这是一条关于模型的很长的说明。'],
])('the subtitle is above the plot, and a long footnote wraps below it: %s', async (_, text) => {
  const bare = await chartSvg(chart);
  const svg = await chartSvg({ ...chart, subtitle: '<b>$&', footnote: text.repeat(20) });
  const lines = Array.from(svg.matchAll(/<text x="\d+" y="(\d+)"[^>]*>([^<]*)/g));
  const [title, subtitle, caption, ...footnote] = lines;
  expect([title![2], subtitle![2], caption![2]]).toEqual([
    chart.title,
    '&lt;b&gt;$&amp;',
    chart.caption,
  ]);
  expect(Number(caption![1]) - Number(subtitle![1])).toBeGreaterThan(260);
  expect(footnote.length).toBeGreaterThan(4);
  expect(Number(footnote.at(-1)![1])).toBeLessThan(sizeOf(svg).height);
  expect(sizeOf(svg).width).toBe(sizeOf(bare).width);
});

test('a report shows the footnote, and a subtitle unless the summary has it', async () => {
  const charts = [report.summary, 'Another answer.'].map((subtitle) => {
    return { ...chart, subtitle, footnote: 'nodes < 9' };
  });
  const page = await htmlReport({ ...report, charts }, SIM_TEXTS.en);
  expect(page.match(/>An(other)? answer\.</g)).toEqual(['>An answer.<', '>Another answer.<']);
  expect(page).toContain('nodes &lt; 9</figcaption>');
});

test('a report is one file that loads nothing, and texts stay texts', async () => {
  const title = '<script>alert(1)</script>';
  const page = await htmlReport({ ...report, title, table: 'a & <b>' }, SIM_TEXTS.en);
  expect(page).toContain('&lt;script&gt;');
  expect(page).toContain('a &amp; &lt;b&gt;');
  expect(page).toContain(chart.caption);
  expect(page.replaceAll('http://www.w3.org/', '')).not.toMatch(/https?:|<script|<link|src=/);
});

test('files are written in the format of their name', async () => {
  const file = scratch();
  const flags: OutputFlags = {
    csv: file('a.csv'),
    chart: file('a.PNG'),
    report: file('a.html'),
    lang: 'en',
  };
  await writeResultFiles(new Command(), flags, [{ x: 1 }], () => report);
  expect(readFileSync(flags.csv!, 'utf8')).toBe('x\n1\n');
  expect(readFileSync(flags.chart!).subarray(1, 4).toString()).toBe('PNG');
  expect(statSync(flags.report!).size).toBeGreaterThan(5000);
});

test.each([{ chart: 'a.jpg' }, { report: 'a.txt' }])('%j is refused before a run', (flags) => {
  const command = new Command().exitOverride().configureOutput({ writeErr: () => {} });
  expect(() => checkOutputFlags(command, { ...flags, lang: 'en' })).toThrow(
    /--chart: .*\.svg|--report: .*\.html/,
  );
});

test('a Chinese PNG needs a font that has the characters', () => {
  const noFonts = { loadSystemFonts: false };
  expect(pngProblem('zh', noFonts)).toMatch(/no Chinese font is installed: install one/);
  expect(pngProblem('en', noFonts)).toBeUndefined();
});
