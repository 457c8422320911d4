// Table and chart of the benchmark group `brokers`: each work with hearsay, Redis and NATS.
import { benchResults, crashTimes } from './benchmarks.mjs';
import { table } from './table.mjs';

/** Sizes in pixels. The chart fits a phone without scaling. */
const WIDTH = 360;
const BAR_START = 68;
const BAR_MAX = 150;
const ROW = 18;
const SPACE = 12;

/** Only hearsay has a colour. Each bar has its name, so no reader needs the colours. */
const STYLE = [
  'svg{font:13px system-ui,sans-serif;fill:#3d4550}.title,.own{font-weight:600}',
  'rect{fill:#8c959f}.own rect{fill:#0072b2}',
  '@media (prefers-color-scheme:dark){svg{fill:#d0d7de}rect{fill:#6e7781}.own rect{fill:#56b4e9}}',
].join('');

export function brokersTable() {
  const works = measuredWorks();
  const systems = [...new Set(works.flatMap(({ results }) => results.map(({ system }) => system)))];
  const rows = works.map((work) => [
    work.title,
    ...systems.map((system) => {
      const result = work.results.find((one) => one.system === system);
      return result === undefined ? '–' : `${valueText(result)} (${rounded(result.cpuMicros)} µs)`;
    }),
    `${ratioText(work)} ${ownResult(work).notes}`,
  ]);
  const head = ['work', ...systems, 'hearsay ÷ Redis'];
  const schedule = benchResults().brokers.lines.at(-1).on.split(':')[0];
  const cpu = 'In brackets is the CPU time of all processes for one operation.';
  const spread = 'A factor is the median of paired rounds, and its range holds half of them.';
  const lead = `Medians of ${schedule}. ${cpu}\n${spread}`;
  return `${lead}\n\n${table(head, rows, { right: head.map((_, i) => i > 0) })}`;
}

/** The figures on the first screen of a README. */
export function headline(language) {
  const [own, memberlist] = crashTimes();
  const [events, calls, emits, large, delay] = [
    'one publisher',
    '64 at once',
    'emits',
    '16 kB',
    'an event',
  ].map((end) => ratioText(measuredWorks().find(({ title }) => title.endsWith(end))));
  const [redis, others] = ['redis-and-nats', 'other-libraries'].map(
    (anchor) => `docs/reference/performance.md#${anchor}`,
  );
  return {
    en: [
      `- **[Against Redis](${redis}):** ${events} the small events a second, ${calls} the`,
      `  parallel calls, ` +
        `${emits} the socket.io emits. But ${large} the events of 16 kB, and ${delay} the delay.`,
      `- **[Against memberlist](${others}):** 100 members know of a crash`,
      `  after ${own} instead of ${memberlist}. A process that hangs takes some seconds.`,
    ],
    zh: [
      `- **[对比 Redis](${redis})**：每秒的小事件为 ${events}，并发调用为 ${calls}，`,
      `  socket.io 广播为 ${emits}。但 16 kB 的事件为 ${large}，延迟为 ${delay}。`,
      `- **[对比 memberlist](${others})**：100 个成员得知一次崩溃`,
      `  只需 ${own}，而非 ${memberlist}。进程卡住时需要几秒。`,
    ],
  }[language].join('\n');
}

/** A panel of bars for each work, with its own scale that starts at zero. */
export function brokersPicture() {
  const works = measuredWorks();
  let top = 0;
  const panels = works.map((work) => {
    const panel = `<g transform="translate(0,${top})">${panelOf(work)}</g>`;
    top += (work.results.length + 1) * ROW + SPACE;
    return panel;
  });
  const label = works.map((work) => `${work.title}: ${ratioText(work)} Redis`).join('; ');
  const size = `width="${WIDTH}" height="${top}" viewBox="0 0 ${WIDTH} ${top}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} role="img" aria-label="${label}">`,
    `<style>${STYLE}</style>`,
    ...panels,
    '</svg>\n',
  ].join('\n');
}

function panelOf(work) {
  const { title, results } = work;
  const highest = Math.max(...results.map(({ value }) => value));
  const bars = results.map((result, i) => {
    const isOwn = result.system === 'hearsay';
    const length = Math.max(1, Math.round((BAR_MAX * result.value) / highest));
    const label = valueText(result) + (isOwn ? `, ${ratioText(work)}` : '');
    return [
      `<g${isOwn ? ' class="own"' : ''} transform="translate(0,${(i + 1) * ROW})">`,
      `<text y="14">${result.system.replace(/ [\d.]+$/, '')}</text>`,
      `<rect x="${BAR_START}" y="3" width="${length}" height="13"/>`,
      `<text x="${BAR_START + length + 5}" y="14">${label}</text></g>`,
    ].join('');
  });
  const hint = results[0].isDelay ? ' (shorter is better)' : '';
  return `<text y="14"><tspan class="title">${title}</tspan>${hint}</text>${bars.join('')}`;
}

function measuredWorks() {
  const figures = benchResults().brokers.lines.flatMap((line) => line.figures ?? []);
  return [...new Set(figures.map(({ work }) => work))].map((title) => ({
    title,
    results: figures.filter(({ work }) => work === title),
  }));
}

function ownResult({ title, results }) {
  const result = results.find(({ ratio }) => ratio !== undefined);
  if (result === undefined) throw new Error(`bench/results.json: ${title} lacks hearsay or Redis`);
  return result;
}

function ratioText(work) {
  const { ratio } = ownResult(work);
  return `${ratio.toLocaleString('en', { maximumSignificantDigits: ratio < 1 ? 2 : 3 })} ×`;
}

function valueText({ isDelay, value }) {
  return `${rounded(value)}${isDelay ? ' ms' : '/s'}`;
}

function rounded(value) {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 });
}
