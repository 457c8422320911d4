import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../../core/index.ts';
import { summarize } from '../../sweep/sweep-summary.ts';
import { findingText } from './finding.ts';
import { SIM_TEXTS } from './texts.ts';

type Row = readonly [settings: Record<string, number | string>, ...values: (number | null)[]];

function finding(key: string, rows: readonly Row[], lang: 'en' | 'zh' = 'en'): string {
  const samples = rows.flatMap(([settings, ...values]) =>
    values.map((value) => ({ settings, measures: { [key]: value } })),
  );
  return findingText(summarize(samples, key), { key, label: key, digits: 1 }, SIM_TEXTS[lang]);
}

/** Five runs around `f(nodes)`. */
function bySize(f: (nodes: number) => number, more = {}, name = 'nodes'): Row[] {
  return [10, 100, 1000].map((nodes) => [
    { [name]: nodes, ...more },
    ...[-0.2, -0.1, 0, 0.1, 0.2].map((noise) => f(nodes) + noise),
  ]);
}

const twoPerDecade = (nodes: number): number => 2 * Math.log10(nodes);

test('logarithmic growth is stated per factor of ten, in both languages', () => {
  expect(finding('rounds', bySize(twoPerDecade))).toBe(
    'Ten times as many agents need about 2 more rounds.',
  );
  expect(finding('rounds', bySize(twoPerDecade, {}, '节点数'), 'zh')).toContain('多用 2 轮');
  expect(
    finding('rounds', [
      ...bySize(twoPerDecade, { fanout: 3 }),
      ...bySize(Math.log2, { fanout: 2 }),
    ]),
  ).toContain('about 2–3.3 more rounds, depending on fanout.');
});

test('linear growth is a factor, and each kind of growth is named', () => {
  expect(
    finding(
      'bytesPerNode',
      bySize((nodes) => 40 * nodes),
    ),
  ).toMatch(/multiply .* about 10\./);
  const rows = [
    ...bySize((nodes) => nodes, { topology: 'grid' }),
    ...bySize(twoPerDecade, { topology: 'full' }),
  ];
  expect(finding('rounds', rows)).toMatch(/10 times .* topology grid .* 2 more .* topology full/);
});

test('sizes that span less than a factor of ten give the effect of doubling', () => {
  const rows = [16, 36, 64].map((nodes): Row => [{ nodes }, nodes ** 2, nodes ** 2 + 1]);
  expect(finding('rounds', rows)).toBe('Twice as many agents need about 4 times as many rounds.');
});

test('a rise that fits neither law is only called a rise', () => {
  const rows = bySize((nodes) => (nodes < 1000 ? 2 : 20));
  expect(finding('rounds', rows)).toContain('rises from 2.0 to 20.0');
});

test('settings and times have their units', () => {
  const rows: Row[] = [
    [{ loss: 0 }, 9000, 9100],
    [{ loss: 0.3 }, 2000, 2100],
  ];
  expect(finding('allDeadMs', rows)).toMatch(/from 0 % to 30 %, .* falls from 9.1 s to 2 s/);
});

test.for<[string, Row[], RegExp]>([
  [
    'overlapping intervals',
    [
      [{ fanout: 1 }, 3, 5, 4],
      [{ fanout: 2 }, 4, 6, 5],
    ],
    /no clear/,
  ],
  [
    'a few single runs',
    [
      [{ nodes: 10 }, 2],
      [{ nodes: 100 }, 4],
      [{ nodes: 1000 }, 6],
    ],
    /ranges/,
  ],
  ['a series that turns around', bySize((nodes) => ({ 10: 2, 100: 9 })[nodes] ?? 5), /ranges/],
  [
    'series that disagree',
    [...bySize(twoPerDecade, { k: 1 }), ...bySize((nodes) => 9 - twoPerDecade(nodes), { k: 2 })],
    /changes from 2.0 to 6.0 \(k 1\) and from 7.0 to 3.0 \(k 2\)\.$/,
  ],
  [
    'an unfinished run',
    [...bySize(twoPerDecade), [{ nodes: 1000 }, null]],
    /ranges.* 1 of 16 runs/,
  ],
  [
    'no finished run',
    [
      [{ nodes: 10 }, null],
      [{ nodes: 100 }, null],
    ],
    /^No run/,
  ],
  ['one setting', [[{}, 2, 3]], /is 2.5 on average/],
])('claims no trend for %s', ([, rows, expected]) => {
  expect(finding('rounds', rows)).toMatch(expected);
});

test.for([1, 3, 5])('noise with %i runs per setting rarely passes for a trend', (runs) => {
  const random = new Xoshiro128(runs, 'noise');
  const texts = Array.from({ length: 1000 }, () =>
    finding(
      'rounds',
      [10, 30, 100, 300, 1000].map((nodes) => [
        { nodes },
        ...Array.from({ length: runs }, () => 5 + random.float()),
      ]),
    ),
  );
  expect(texts.filter((text) => /as many|rises|falls/.test(text)).length).toBeLessThan(30);
});

test('names no law if both fit within the noise', () => {
  const rows = Object.entries({ 5: 1.8, 10: 3.2, 20: 4, 50: 5.8 }).map(([nodes, mean]): Row => [
    { nodes: Number(nodes) },
    mean - 0.4,
    mean,
    mean + 0.4,
  ]);
  expect(finding('rounds', rows)).toMatch(/^As the number of nodes .* rises from 1.8 to 5.8.$/);
});

test('each series keeps its own start and end, and a level one is not said to rise', () => {
  const step = (mode: string, low: number, high: number) =>
    bySize((nodes) => (nodes < 1000 ? low : high), { mode });
  expect(
    finding('rounds', [...step('a', 4, 20), ...step('b', 1, 3), ...step('c', 2, 2)]),
  ).toContain(
    'changes from 4.0 to 20.0 (mode a), from 1.0 to 3.0 (mode b) and from 2.0 to 2.0 (mode c).',
  );
});

test('a range of fanouts says where the gain levels off, if it does', () => {
  const rows = (f: (fanout: number) => number) =>
    [1, 2, 4, 6, 10].map((fanout): Row => [{ fanout }, f(fanout), f(fanout) + 0.01]);
  expect(
    finding(
      'rounds',
      rows((fanout) => 12 / fanout),
    ),
  ).toContain('A fanout of 4 already');
  expect(
    finding(
      'rounds',
      rows((fanout) => 12 - fanout),
    ),
  ).not.toContain('already');
});

test.for(['en', 'zh'] as const)('a fall is not called good or bad: %s', (lang) => {
  const name = SIM_TEXTS[lang].parameters['fanout'] ?? 'fanout';
  const rows = [1, 2, 4, 10].map((k): Row => [{ [name]: k }, 90 / k, 90 / k + 0.01]);
  expect(finding('push', rows, lang)).toMatch(/already|已/);
  expect(finding('push', rows, lang)).not.toMatch(/gain|收益/);
  const times: Row[] = [
    [{ design: 'a' }, 1000, 1100],
    [{ design: 'b' }, 9000, 9100],
  ];
  expect(finding('crashKnown100Ms', times, lang)).not.toMatch(/best|worst|最快|最慢/);
});

test('a noisy setting does not hide a clear difference between two others', () => {
  const rows: Row[] = [
    [{ mode: 'a' }, 1, 1.01],
    [{ mode: 'b' }, 5, 5.01],
    [{ mode: 'c' }, 1, 11],
  ];
  expect(finding('rounds', rows)).toMatch(/ranges/);
});

test('settings are not called alike if one of them has unfinished runs', () => {
  const rows: Row[] = [
    [{ mode: 'a' }, 3, 5, 4, 4],
    [{ mode: 'b' }, 4, 6, null, null],
  ];
  expect(finding('rounds', rows)).toMatch(/ranges.* 2 of 8 runs/);
});

test('many series give a range, instead of the trend of a few', () => {
  const rows = [1, 2, 3, 4, 5].flatMap((k) =>
    bySize((nodes) => (nodes < 1000 || k > 1 ? 2 : 20), { mode: `m${k}` }),
  );
  expect(finding('rounds', rows)).toMatch(/ranges from 2.0 .* to 20.0 /);
});

test('a range varies one setting, and holds the others fixed', () => {
  const rows: Row[] = [
    [{ mode: 'a', size: 'small' }, 1],
    [{ mode: 'b', size: 'small' }, 3],
    [{ mode: 'a', size: 'large' }, 4],
    [{ mode: 'b', size: 'large' }, 20],
  ];
  expect(finding('rounds', rows)).toMatch(
    /^With mode b, .* 3.0 \(size small\) to 20.0 \(size large\)/,
  );
});

test('asks for more runs only if there are few', () => {
  const rows = (...values: number[]): Row[] => [
    [{ mode: 'a' }, ...values],
    [{ mode: 'b' }, ...values.map((value) => value + 1)],
  ];
  expect(finding('rounds', rows(1, 9))).toMatch(/no clear difference.*--runs/);
  expect(finding('rounds', rows(1, 9, 1, 9, 5))).not.toContain('--runs');
  expect(finding('rounds', rows(101, 109))).not.toContain('--runs');
});

test('a wide gap that could be noise still names its settings', () => {
  const rows: Row[] = [
    [{ design: 'Serf' }, 10, 50],
    [{ design: 'Akka' }, 1, 9],
  ];
  expect(finding('rounds', rows)).toMatch(/from 5.0 \(Akka\) to 30.0 \(Serf\)\. With so few runs/);
});

test('a range that could be noise says so, even if two other settings differ clearly', () => {
  const rows: Row[] = [
    [{ design: 'hearsay' }, 10, 10],
    [{ design: 'Akka' }, 20, 20],
    [{ design: 'Serf' }, 2, 98],
  ];
  expect(finding('rounds', rows)).toMatch(/to 50.0 \(Serf\)\. .* no clear difference in the num/);
});

test('a clear difference is preferred to a larger one that could be noise', () => {
  const rows: Row[] = [
    [{ mode: 'a', size: 'small' }, 1, 9],
    [{ mode: 'b', size: 'small' }, 20, 60],
    [{ mode: 'a', size: 'large' }, 10, 10.1],
    [{ mode: 'b', size: 'large' }, 20, 20.1],
  ];
  expect(finding('rounds', rows)).toMatch(/^With size large, /);
});

test('a peak or a low is named only if both of its slopes are clear', () => {
  const middle = (mean: number) => bySize((nodes) => ({ 10: 4, 1000: 6 })[nodes] ?? mean);
  expect(finding('rounds', middle(9))).toMatch(/It rises until 100 nodes, and then falls\.$/);
  expect(finding('rounds', middle(1))).toMatch(/It falls until 100 nodes, and then rises\.$/);
  expect(finding('rounds', middle(6.1))).not.toContain('and then');
});

test('a gap that a t-test finds is not denied, even if the intervals overlap', () => {
  const values = (mean: number) => [-1, -0.5, 0, 0.5, 1].map((noise) => mean + noise);
  const series = (mode: string, high: number): Row[] => [
    [{ mode, k: 1 }, ...values(20)],
    [{ mode, k: 2 }, ...values(high)],
  ];
  // The intervals are ± 0.98, and the t-test needs a gap of 1.15.
  expect(finding('error', series('a', 21.1))).toContain('no clear difference');
  expect(finding('error', series('a', 21.2))).toMatch(/ranges from [^.]*20.0 .* 21.2 \(k 2\)\.$/);
  expect(finding('error', [...series('a', 30), ...series('b', 21.2), ...series('c', 21)])).toMatch(
    /changes .* \(mode c\)\. With mode c, any change could be noise\.$/,
  );
  expect(finding('error', [...series('a', 30), ...series('b', 21.2)])).toMatch(/rises .* b\)\.$/);
  expect(finding('error', [...series('a', 21.2), ...series('b', 21.2)])).toMatch(/changes/);
});

test('series that never change are summed up by their value', () => {
  const rows = ['a', 'b'].flatMap((mode) => [1, 2].map((k): Row => [{ mode, k }, 0, 0]));
  expect(finding('error', rows)).toBe('The error in percent is 0.0 on average.');
});

test.for([
  ['allDeadMs', 120_000, 170_000, /\b2 min.*2\.8 min/],
  ['allDeadMs', 600_000, 620_000, /\b10 min.*10\.3 min/],
  ['share', 0.004, 0.04, /0\.004.*0\.04\b/],
] as const)('rounding hides no difference: %s of %d and %d', ([key, least, most, expected]) => {
  const rows: Row[] = [
    [{ mode: 'push' }, least],
    [{ mode: 'pull' }, most],
  ];
  expect(finding(key, rows)).toMatch(expected);
});

const byFanout = (means: readonly number[], more = {}): Row[] =>
  means.map((mean, i) => [{ fanout: i + 1, ...more }, mean - 0.2, mean, mean + 0.2]);

test('a low between settings that could be equal is not pinned to one of them', () => {
  expect(finding('rounds', byFanout([9, 3.1, 3, 5, 9]))).toContain(
    'between fanout 2 and fanout 3,',
  );
});

test('each series has its own low, or none', () => {
  const rows = [...byFanout([9, 3, 7], { link: 'slow' }), ...byFanout([9, 3, 1], { link: 'fast' })];
  expect(finding('rounds', rows)).toMatch(
    /slow, the .* falls until fanout 2, .* fast, it falls, with no clear turn/,
  );
});

test('series that reach different sizes each name their last one', () => {
  const small = bySize(() => 9, { design: 'Serf' }).slice(0, 2);
  expect(finding('rounds', [...bySize(twoPerDecade, { design: 'hearsay' }), ...small])).toMatch(
    /2.0 to 6.0 \(hearsay, up to 1000 nodes\) and from 9.0 to 9.0 \(Serf, up to 100 nodes\)/,
  );
});
