// Table of the benchmark group `brokers`: each work with hearsay, Redis and NATS.
import { benchResults, figureTable } from './bench-results.mjs';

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
