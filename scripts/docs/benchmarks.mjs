// Tables of benchmark results. Each cell has one figure, and each row can be read alone.
import {
  benchResults,
  figures,
  figureTable,
  linesOf,
  namedFigures,
  split,
} from './bench-results.mjs';
import { applicationSizes, crowdTable, eventTable, fleetTable } from './fleets.mjs';
import { table } from './table.mjs';

/** The sections `bench-NAME` of the page on performance. */
export const BENCH_TABLES = {
  machines,
  fleet: () => fleetTable('fleet'),
  'fleet-packed': () => fleetTable('fleet-packed'),
  crowd: crowdTable,
  'fleet-events': eventTable,
  'application-sizes': applicationSizes,
  application: () => comparison('application'),
  rest: () => comparison('rest'),
  import: () => comparison('import'),
  cache,
  locks,
  'lock-recovery': lockRecovery,
  'lock-faults': () =>
    columnTable('measure', linesOf('lock-faults', /^(grants|jobs|processes|faults|longest)/)),
  'exact-limit': exactLimit,
  detection,
  'false-failures': falseFailures,
  node,
  scale,
  growth: () => columnTable('members', linesOf('growth')),
  healing,
  queries,
  identities,
  simulator,
  reality,
  libraries,
};

function machines() {
  const groups = {};
  for (const [group, { machine }] of Object.entries(benchResults()))
    (groups[machine.replace(/, load .*$/, '')] ??= []).push(`\`${group}\``);
  const rows = Object.entries(groups).map(([machine, names]) => [machine, names.join(', ')]);
  return table(['machine', 'groups'], rows);
}

/** A column for each system. The ratios are left out, because only some rows have them. */
function comparison(group) {
  const lines = linesOf(group).map((line) => ({
    ...line,
    measured: line.measured.split('; ÷')[0],
  }));
  const [schedule] = lines[0].on.split(':');
  return `Each figure is the median of ${schedule}.\n\n${columnTable('measure', lines)}`;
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

function detection() {
  return resultTable(
    [
      ['a real process is killed, until all 4 members know', 'crash', /a process: .* of 4 /],
      ['a real process is killed, until all 100 members know', 'crash', /a process: .* of 100 /],
      ['a process crashes at 5 % loss, until all know', 'detect', /^process crash.*5 % loss/],
      ['a machine loses power, until the first suspicion', 'detect', /: first suspicion/, 1],
      ['a machine loses power, from the first suspicion until all know', 'detect', /from the/, 1],
      ['all machines restart without data, until all agree', 'mass-restart', /one seed/, 1],
    ],
    'median',
  );
}

function falseFailures() {
  return resultTable(
    [
      ['hearsay, an hour at 5 % loss', 'quiet', /^false failures in an hour \(/],
      ['hearsay, an hour at 5 % loss, 5 members refuse TCP', 'ports', /^5 members/],
      ['hearsay, five minutes with 10 starved members', 'starve', /^hearsay:/],
      ['Lifeguard, five minutes with 10 starved members', 'starve', /^Lifeguard:/],
      ['SWIM, five minutes with 10 starved members', 'starve', /^SWIM:/],
    ],
    'false positives',
  );
}

function node() {
  return figureTable(
    ['measure', 'result'],
    [
      ['idle agent memory (RSS)', ...figures('live', /^memory/)],
      ['idle agent CPU usage', ...figures('live', /^CPU/)],
      ['idle agent UDP payload sent', ...figures('live', /each of 10 /)],
      ['memory (RSS) after publishing at full speed', namedFigures(linesOf('soak').at(-1)).RSS],
    ],
  );
}

function scale() {
  return resultTable([
    ['2,000 members join through one seed, until all agree', 'scale', /^all join/],
    ['499 of 2,000 members crash, until all know', 'scale', /^499 crash/],
    ['member lists when 10 of 1,000 members have 80 % loss', 'scale', /80 % loss/],
    ['member lists when 10 of 1,000 members cannot receive half the time', 'scale', /no input/],
  ]);
}

function healing() {
  const rows = linesOf('events-healing', /all earlier events/).map(({ what, measured }) => {
    const [fault] = what.split(': ');
    const [lost] = figures('events-healing', new RegExp(`^${fault}: events of live`));
    const [gossip] = figures('events-healing', new RegExp(`^${fault}: transmit-limited`));
    const [gossipLost, due] = gossip.split(' of ');
    return [fault, measured, due, lost, gossipLost];
  });
  const head = ['fault', 'until all have caught up', 'deliveries', 'hearsay loses', 'gossip loses'];
  return figureTable(head, rows);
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
  return resultTable([
    ['time to sign a 100 B entry', 'identities', /^Ed25519/],
    ['time to verify a 100 B entry', 'identities', /^Ed25519/, 1],
    ['signature and certificate per entry or event', 'identities', /certificate/, 1],
    ['idle traffic without identities', 'identities', /without identities/, 1],
    ['idle traffic with identities', 'identities', /with identities/, 1],
  ]);
}

function simulator() {
  return resultTable([
    ['million events per second, 2,000 nodes', 'speed', /^million.*N = 2,000/],
    ['million events per second, 10,000 nodes', 'speed', /^million.*N = 10,000/],
    ['memory per member list entry', 'speed', /^memory/],
    ['simulated time per real second, 2,000 nodes', 'flagship', /^simulated/],
    ['simulation speed, 2,000 nodes', 'flagship', /^simulated/, 1],
  ]);
}

function reality() {
  const rows = linesOf('reality', /100 %|healed|^bytes/).map(({ what, measured }) => [
    what.split(': ')[0],
    ...split(measured),
  ]);
  return figureTable(['measure', 'median of real agents', 'real ÷ simulated'], rows);
}

/** Measured once, with LAN defaults on two cores and loopback, all agents in one process. */
const OTHER_LIBRARIES = [
  ['memberlist 0.7.0', '1.04 s', '11.4 s', '93 B/s', '93 B/s', '8 MB'],
  ['Serf 0.11.0', '1.0 s', '10.0 s', '–', '–', '13 MB'],
  ['chitchat 0.13.0', '5 to 6 s', '10.0 s', '3,100 B/s', '30,200 B/s', '3 MB'],
  ['foca 2.0.0', '1 to 30 s', '10.0 s', '50 B/s', '83 B/s', '3 MB'],
];

function libraries() {
  const columns = {
    '50 members join': /^50 agents join/,
    '100 members detect a crash': /agents crashes/,
    'idle UDP, 10 members': /each of 10 idle/,
    'idle UDP, 100 members': /each of 100 idle/,
    'idle process': /^memory/,
  };
  const own = Object.values(columns).map((pattern) => figures('live', pattern)[0]);
  return figureTable(
    ['library', ...Object.keys(columns)],
    [['hearsay', ...own], ...OTHER_LIBRARIES],
  );
}

const STORMS = {
  'storms-run-once': '`runOnce`',
  'storms-send': '`send`',
  'storms-writes': 'writes',
  'storms-ring': '`ring`',
};

/** A row for each measure of each feature, a column for each kind of fault. The total is first. */
export function stormTable() {
  const kindsOf = (group) => [linesOf(group).at(-1), ...linesOf(group).slice(0, -1)];
  const rows = Object.entries(STORMS).flatMap(([group, feature]) => {
    const columns = kindsOf(group).map(namedFigures);
    return Object.keys(columns[0]).map((measure) => [
      feature,
      measure,
      ...columns.map((column) => column[measure]),
    ]);
  });
  const kinds = kindsOf('storms-send').map(({ what }) => what);
  return figureTable(['feature', 'measure', ...kinds], rows, 2);
}

/** Each row has a title, a group, a pattern for its line, and the position of its figure. */
function resultTable(rows, resultHead = 'result') {
  const cells = rows.map(([title, group, pattern, position = 0]) => [
    title,
    `\`${group}\``,
    figures(group, pattern)[position],
  ]);
  return figureTable(['measure', 'group', resultHead], cells, 2);
}

/** A row for each line, and a column for each of its named figures. */
function columnTable(firstHead, lines, textOf = (cell) => cell) {
  const rows = lines.map((line) => [line.what, ...Object.values(namedFigures(line)).map(textOf)]);
  return figureTable([firstHead, ...Object.keys(namedFigures(lines[0]))], rows);
}
