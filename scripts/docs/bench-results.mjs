// Reads single figures from bench/results.json, which `npm run bench` writes.
import { read } from './files.mjs';
import { table } from './table.mjs';

let results;

/** Results by group, in the order of the file. Throws if any are from another version. */
export function benchResults() {
  return (results ??= readResults());
}

function readResults() {
  const groups = JSON.parse(read('bench/results.json'));
  const { version } = JSON.parse(read('package.json'));
  const stale = Object.keys(groups).filter((name) => groups[name].version !== version);
  if (stale.length === 0) return groups;
  const command = `npm run bench -- --only ${stale.join(',')}`;
  throw new Error(`bench/results.json has figures that aren't from ${version}: run ${command}`);
}

/** True if other work took at least half a core just before the group ran. */
export function wasBusy(group) {
  return benchResults()[group].otherLoad >= 0.5;
}

/** The lines of a group whose text `what; conditions` matches. Throws if there is none. */
export function linesOf(group, pattern = /^/) {
  const lines = benchResults()[group].lines.filter(({ what, on }) =>
    pattern.test(`${what}; ${on}`),
  );
  if (lines.length === 0) throw new Error(`bench/results.json: no ${group} result for ${pattern}`);
  return lines;
}

/** The figures of the first line that matches. */
export function figures(group, pattern) {
  return split(linesOf(group, pattern)[0].measured);
}

/** Splits a result such as `1,200 ms, 3 % (4; 5)` into its figures. */
export function split(measured) {
  return measured.replaceAll(')', '').split(/[,;:] | \(/);
}

/** Values by name, of a result such as `jobs: 120; skipped: 0`. */
export function namedFigures({ measured }) {
  return Object.fromEntries(measured.split('; ').map((column) => column.split(': ')));
}

/** The figure of a line whose name matches, if there is one. */
export function namedFigure(line, pattern) {
  return Object.entries(namedFigures(line)).find(([name]) => pattern.test(name))?.[1];
}

/** Reads a figure such as `1,200`. Anything else, such as `not finished`, is NaN. */
export function numberOf(figure) {
  return Number(figure.replaceAll(',', ''));
}

/** A table whose first columns name the row. Throws if a row lacks a figure or has too many. */
export function figureTable(head, rows, textColumns = 1) {
  const wrong = rows.find((row) => row.length !== head.length || row.includes(undefined));
  if (wrong) throw new Error(`bench/results.json does not fit the row: ${wrong.join(' | ')}`);
  return table(head, rows, { right: head.map((_, i) => i >= textColumns) });
}
