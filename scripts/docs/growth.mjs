// Results of the benchmark `growth` as a chart: three panels with logarithmic axes.
import { benchResults, columnsOf } from './benchmarks.mjs';
import { BLUE, count, picture, round, VERMILION } from './chart.mjs';

/** Each has two columns of the results, by the label of their line. */
const panels = [
  {
    title: 'traffic of a node, B/s',
    lines: { 'each member is replaced daily': 'daily churn', 'at rest': 'at rest' },
  },
  {
    title: 'member list, kB',
    lines: { 'in the memory of one node': 'list in memory', 'sent to a new node': 'list sent' },
  },
  {
    title: 'time until all know, s',
    lines: { 'of a crash': 'crash known', 'of a join': 'join known' },
  },
];
const frame = { left: 62, top: 72, width: 210, height: 220, step: 300 };
const strokes = [`stroke="${VERMILION}" stroke-dasharray="7 4"`, `stroke="${BLUE}"`];
const note = [
  'All members are simulated. Traffic with replacement is calculated from one join and one crash.',
  'Memory is that of one member list, measured outside the simulation.',
];

export function growthPicture() {
  const number = (text) => Number.parseFloat(text.replaceAll(',', ''));
  const rows = benchResults().growth.lines.map((line) => ({
    members: number(line.what),
    ...Object.fromEntries(columnsOf(line).map(([name, text]) => [name, number(text)])),
  }));
  const below = frame.top + frame.height + 62;
  return picture({
    width: panels.length * frame.step + 10,
    height: below + 26,
    label: 'Traffic, memory and times against the number of members',
    body: [
      ...panels.flatMap((panel, i) => drawn(panel, rows, frame.left + i * frame.step)),
      ...note.map((line, i) => `<text x="${frame.left}" y="${below + 16 * i}">${line}</text>`),
    ],
  });
}

function drawn({ title, lines }, rows, left) {
  const [right, bottom] = [left + frame.width, frame.top + frame.height];
  const valuesOf = (column) => rows.map((row) => row[column]);
  const x = logScale(valuesOf('members'), left, right);
  const y = logScale(Object.values(lines).flatMap(valuesOf), bottom, frame.top);
  const grid = [
    ...x.ticks.map((tick) => `M${x.at(tick)} ${frame.top}V${bottom}`),
    ...y.ticks.map((tick) => `M${left} ${y.at(tick)}H${right}`),
  ];
  return [
    text('title', left, 16, title),
    `<path class="grid" d="${grid.join('')}"/>`,
    ...x.ticks.map((tick) => text('across', x.at(tick), bottom + 18, count(tick))),
    ...y.ticks.map((tick) => text('up', left - 8, y.at(tick) + 4, count(tick))),
    text('across', (left + right) / 2, bottom + 36, 'members'),
    ...Object.entries(lines).flatMap(([label, column], i) => {
      const points = rows.map((row) => `${x.at(row.members)} ${y.at(row[column])}`);
      const path = `M${left} ${34 + 17 * i}h18M${points.join('L')}`;
      return [
        `<path class="line" d="${path}" ${strokes[i]} stroke-width="2.5"/>`,
        text('value', left + 24, 38 + 17 * i, label),
      ];
    }),
  ];
}

function text(style, x, y, content) {
  return `<text class="${style}" x="${x}" y="${y}">${content}</text>`;
}

/** Maps the powers of ten around these values to pixels. */
function logScale(values, from, to) {
  const low = Math.floor(Math.log10(Math.min(...values)));
  const decades = Math.ceil(Math.log10(Math.max(...values))) - low;
  return {
    ticks: Array.from({ length: decades + 1 }, (_, i) => 10 ** (low + i)),
    at: (value) => round(from + ((Math.log10(value) - low) / decades) * (to - from)),
  };
}
