// Table and chart of the benchmark group `brokers`: each work with hearsay, Redis and NATS.
import { benchResults, figureTable } from './bench-results.mjs';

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
      return result === undefined ? '–' : valueText(result);
    }),
    ratioText(work),
  ]);
  const head = ['work', ...systems, 'hearsay ÷ Redis'];
  const schedule = benchResults().brokers.lines.at(-1).on.split(':')[0];
  return `Each figure is the median of ${schedule}.\n\n${figureTable(head, rows)}`;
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

export function measuredWorks() {
  const all = benchResults().brokers.lines.flatMap((line) => line.figures ?? []);
  return [...new Set(all.map(({ work }) => work))].map((title) => ({
    title,
    results: all.filter(({ work }) => work === title),
  }));
}

export function ownResult({ title, results }) {
  const result = results.find(({ ratio }) => ratio !== undefined);
  if (result === undefined) throw new Error(`bench/results.json: ${title} lacks hearsay or Redis`);
  return result;
}

function ratioText(work) {
  return `${tenths(ownResult(work).ratio)} ×`;
}

/** Ratios differ by up to a third between runs, so further digits would mean nothing. */
function tenths(value) {
  return Number(value).toFixed(1);
}

function valueText({ isDelay, value }) {
  return `${rounded(value)}${isDelay ? ' ms' : '/s'}`;
}

function rounded(value) {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 });
}
