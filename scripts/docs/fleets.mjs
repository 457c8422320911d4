// Tables of the benchmark groups that show how costs grow with the cluster.
import { benchResults, figureTable, linesOf, namedFigures } from './bench-results.mjs';

/** A row for each measure, and a column for each system or prediction. */
export function fleetTable(group) {
  const lines = linesOf(group).filter(({ measured }) => !measured.startsWith('not measured'));
  const rows = lines.map((line) => [
    ...line.what.split(': '),
    ...Object.values(namedFigures(line)),
  ]);
  const head = ['phase', 'measure', ...Object.keys(namedFigures(lines[0]))];
  return `Measured with ${lines[0].on}, ${loadText(group)}.\n\n${figureTable(head, rows, 2)}`;
}

export function crowdTable() {
  const rows = linesOf('crowd').map(({ what, on, measured }) => [what, on, measured]);
  return figureTable(['measure', 'fleet', 'result'], rows, 2);
}

/** A column for each build. Only the last row has all of them. */
export function eventTable() {
  const lines = linesOf('fleet-events');
  const builds = Object.keys(namedFigures(lines.at(-1)));
  const rows = lines.map((line) => [
    ...line.what.split(': '),
    ...builds.map((build) => namedFigures(line)[build] ?? '–'),
  ]);
  return figureTable(['cluster', 'measure', ...builds], rows, 2);
}

/** Returns the figures of hearsay and Serf in a row of the `fleet` group. */
export function fleetFigures(pattern) {
  const [line] = linesOf('fleet', pattern);
  const [own, serf] = [/^hearsay$/, /^Serf \d/].map((title) => {
    const [, cell] = Object.entries(namedFigures(line)).find(([name]) => title.test(name));
    const figure = Number(cell.replaceAll(',', ''));
    if (Number.isNaN(figure)) throw new Error(`fleet: no figure for ${line.what}: ${cell}`);
    return Number(figure.toPrecision(2));
  });
  return { own, serf };
}

/** The ordinary application, with a row for each number of processes. */
export function applicationSizes() {
  const rows = Object.entries({ 4: 'application', 12: 'application-12' }).map(([size, group]) => {
    const [cpu] = linesOf(group, /^CPU time of the whole/);
    const [latency] = linesOf(group, /^last .*: delay of an event/);
    const ratio = Number(namedFigures(cpu)['÷ Redis']).toFixed(1);
    const [schedule] = cpu.on.split(':');
    return [size, schedule, ownAndRedis(cpu), `${ratio} ×`, ownAndRedis(latency)];
  });
  const head = ['processes', 'run', 'CPU time, s', 'hearsay ÷ Redis', 'event latency, ms'];
  const note = `Twelve processes were measured ${loadText('application-12')}.`;
  return `${figureTable(head, rows, 2)}\n\n${note}`;
}

/** True if other work occupied at least one core when the group started. */
export function wasBusy(group) {
  return loadOf(group) >= 1;
}

function loadText(group) {
  const load = `load average ${loadOf(group)} at the start`;
  return wasBusy(group) ? `on a busy machine (${load}), which inflates times` : `with ${load}`;
}

function loadOf(group) {
  return Number(/, load ([\d.]+)/.exec(benchResults()[group].machine)[1]);
}

function ownAndRedis(line) {
  const columns = Object.entries(namedFigures(line));
  const [own, redis] = ['hearsay', 'Redis'].map(
    (system) => columns.find(([title]) => title.startsWith(system))[1],
  );
  return `${own} versus ${redis}`;
}
