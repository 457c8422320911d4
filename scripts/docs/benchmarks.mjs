// Tables of benchmark results. Each cell has one figure, and each row can be read alone.
import {
  benchResults,
  figures,
  figureTable,
  linesOf,
  namedFigure,
  namedFigures,
  numberOf,
  split,
  wasBusy,
} from './bench-results.mjs';
import { brokersTable } from './brokers.mjs';

/** The sections `bench-NAME` of the page on performance. */
export const BENCH_TABLES = {
  method,
  fleet: () => fleet('fleet'),
  'fleet-packed': packedFleets,
  detection,
  'lost-machines': () =>
    columnTable('simulated', linesOf('lost-machines', /^(?!.*always survived)/)),
  'false-failures': falseFailures,
  bursts: () => columnTable('change', linesOf('bursts')),
  offers: () => columnTable('case', linesOf('offers')),
  joins: () => columnTable('case', linesOf('joins')),
  outages: () => columnTable('lose power', linesOf('outages')),
  overloads: () => columnTable('case', linesOf('overloads')),
  growth: () => columnTable('members', linesOf('growth')),
  agents,
  application,
  footprint,
  startup,
  brokers: brokersTable,
  'work-queue': () => roundsTable('handler', linesOf('work-queue', /, concurrency /)),
  streams: () => roundsTable('load', linesOf('streams')),
  workers: () => roundsTable('load', linesOf('workers')),
  cache,
  locks,
  'lock-recovery': lockRecovery,
  'exact-limit': exactLimit,
  proxies,
  queries,
  identities,
};

function method() {
  const groups = Object.entries(benchResults());
  const machines = new Set(groups.map(([_name, { machine }]) => machine));
  const minutes = Math.round(groups.reduce((sum, [_name, { seconds }]) => sum + seconds, 0) / 60);
  const busy = groups.filter(([name]) => wasBusy(name)).map(([name]) => `\`${name}\``);
  const [[, { version }]] = groups;
  return [
    `These results are for hearsay ${version}. Measuring them took ${minutes} minutes on`,
    `${[...machines].join(' and ')}.`,
    ...(busy.length > 0 ? [`Other work was running during ${busy.join(', ')}.`] : []),
  ].join('\n');
}

/** One table for each size that has been measured. */
function packedFleets() {
  const groups = ['fleet-packed', 'fleet-packed-400', 'fleet-packed-1000'];
  return groups
    .filter((group) => group in benchResults())
    .map(fleet)
    .join('\n\n');
}

/** A row for each measure, and a column for each system or prediction. */
function fleet(group) {
  const all = linesOf(group);
  const missing = all.find(({ measured }) => measured.startsWith('not measured'));
  if (missing) throw new Error(`bench/results.json: ${missing.what} was ${missing.measured}`);
  const lines = all.filter((line, i) => {
    const values = numbersOf(line);
    if (line.what.includes('false failure')) return values.some((value) => value > 0);
    if (!line.what.includes('99%')) return true;
    // The previous line has the same figure for the whole phase.
    return numbersOf(all[i - 1]).some((value, column) => value > 1.5 * values[column]);
  });
  return `Measured with ${lines[0].on}.\n\n${columnTable('phase', lines)}`;
}

/** An unfinished phase counts as longer than any other, and `over 3` as 3. */
function numbersOf(line) {
  return Object.values(namedFigures(line)).map((cell) =>
    cell.startsWith('not finished') ? Infinity : numberOf(cell.replace('over ', '')),
  );
}

function agents() {
  const lines = linesOf('agents');
  const sizes = lines.filter(({ measured }) => measured.includes(': '));
  const others = lines.slice(sizes.length);
  const rows = others.map(({ what, measured, on }) => [`${what} (${on})`, measured]);
  return `${columnTable('agents', sizes)}\n\n${figureTable(['case', 'result'], rows)}`;
}

function proxies() {
  const [haproxy, nginx] = ['haproxy', 'nginx'].map((group) => linesOf(group));
  const cells = ({ measured }) => /^(\d+) failed, followed in (.*)$/.exec(measured).slice(1);
  const rows = haproxy.map((line, i) => [line.what, ...cells(line), ...cells(nginx[i])]);
  return figureTable(
    ['step', 'HAProxy: failed', 'follows in', 'nginx: failed', 'follows in'],
    rows,
  );
}

function detection() {
  return resultTable('failure', 'median', [
    ['a process crashes at 5 % loss, until all know', 'detect', /^process crash.*5 % loss/],
    ['a machine loses power, until the first suspicion', 'detect', /: first suspicion/, 1],
    ['a machine loses power, from the first suspicion until all know', 'detect', /from the/, 1],
  ]);
}

function falseFailures() {
  return resultTable('protocol and conditions', 'false positives', [
    ['hearsay, an hour at 5 % loss', 'quiet', /^false failures in an hour \(/],
    ['hearsay, five minutes with 10 starved members', 'starve', /^hearsay:/],
    ['Lifeguard, five minutes with 10 starved members', 'starve', /^Lifeguard:/],
    ['SWIM, five minutes with 10 starved members', 'starve', /^SWIM:/],
  ]);
}

/** Two columns for each number of processes. */
function application() {
  const pattern = /^(CPU time|loads|first minute: p99|last minute)/;
  const [small, large] = ['application', 'application-12'].map((group) => linesOf(group, pattern));
  const rows = small.map((line, i) => [line.what, ...ownAndRedis(line), ...ownAndRedis(large[i])]);
  const [_own, redis] = Object.keys(namedFigures(small[0]));
  const head = ['measure', '4 × hearsay', `4 × ${redis}`, '12 × hearsay', `12 × ${redis}`];
  const [four, twelve] = [small, large].map(([{ on }]) => on.split(':')[0]);
  const schedule = `Four processes ran for ${four}, and twelve for ${twelve}.`;
  return `${schedule}\n\n${figureTable(head, rows)}`;
}

function footprint() {
  const lines = [...linesOf('import', /^CPU time to/), ...linesOf('rest')];
  const rows = lines.map((line) => [line.what, ...ownAndRedis(line)]);
  return figureTable(['measure', 'hearsay', 'ioredis'], rows);
}

function startup() {
  const rows = linesOf('import', /minimal/).map((line) => [
    line.what,
    namedFigure(line, /^hearsay/),
  ]);
  return figureTable(['measure', 'median'], rows);
}

function ownAndRedis(line) {
  return [/^hearsay/, /^Redis/].map((system) => namedFigure(line, system) ?? '–');
}

/** A row for each line `case; measure`, and a column for each of its named figures. */
function roundsTable(firstHead, lines) {
  const rows = lines.map((line) => [
    ...line.what.split('; '),
    ...Object.values(namedFigures(line)),
  ]);
  const head = [firstHead, 'measure', ...Object.keys(namedFigures(lines[0]))];
  const [rounds] = lines[0].on.split(':');
  return `Each figure is the median of ${rounds}.\n\n${figureTable(head, rows, 2)}`;
}

function cache() {
  const lines = linesOf('cache', /: hearsay; /);
  const systems = lines[0].what.split(': ')[1].split('; ');
  const rows = lines.map(({ what, on, measured }) => [
    what.split(': ')[0],
    on.replaceAll(/^.* skewed keys, |, median of .*$/g, ''),
    ...split(measured),
  ]);
  return figureTable(['measure', 'work', ...systems], rows, 2);
}

function locks() {
  const rows = linesOf('locks', /lock.*; cluster of 3;/).map(({ what, measured }) => {
    const [own, redlock] = split(measured.replace('redlock ', ''));
    return [what, own, redlock];
  });
  return figureTable(['work', 'hearsay', 'redlock'], rows);
}

function lockRecovery() {
  return columnTable('event', linesOf('lock-recovery'), (cell) => {
    const [_median, worst] = split(cell);
    return `${Number(worst).toFixed(1)} s`;
  });
}

function exactLimit() {
  const rows = ['exact store', 'rate-limit-redis'].map((store) => {
    const allowed = figures('exact-limit', new RegExp(`^requests allowed.*${store}`));
    const [median, p99] = figures('exact-limit', new RegExp(`^wait.*${store}`));
    return [store, Math.max(...allowed.map(Number)), median, p99];
  });
  return figureTable(['store', 'max requests allowed', 'median latency', 'p99 latency'], rows);
}

function queries() {
  const rows = linesOf('queries', /N = (100|1,000),/).map(({ on, measured }) => {
    const [members, loss] = split(on.replace('N = ', ''));
    const [lastReply, share, bytes] = split(measured);
    return [`${members} members, ${loss}`, lastReply, share, bytes];
  });
  return figureTable(['cluster', 'last reply', 'lowest reply rate', 'sent per member'], rows);
}

function identities() {
  return resultTable('measure', 'result', [
    ['time to sign a 100 B entry', 'identities', /^Ed25519/],
    ['time to verify a 100 B entry', 'identities', /^Ed25519/, 1],
    ['signature and certificate per entry or event', 'identities', /certificate/, 1],
    ['idle traffic without identities', 'identities', /without identities/, 1],
    ['idle traffic with identities', 'identities', /with identities/, 1],
  ]);
}

/** Each row has a title, a group, a pattern for its line, and the position of its figure. */
function resultTable(titleHead, resultHead, rows) {
  const cells = rows.map(([title, group, pattern, position = 0]) => [
    title,
    figures(group, pattern)[position],
  ]);
  return figureTable([titleHead, resultHead], cells);
}

/** A row for each line, and a column for each of its named figures. */
function columnTable(firstHead, lines, textOf = (cell) => cell) {
  const rows = lines.map((line) => [line.what, ...Object.values(namedFigures(line)).map(textOf)]);
  return figureTable([firstHead, ...Object.keys(namedFigures(lines[0]))], rows);
}
