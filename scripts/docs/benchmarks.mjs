// Tables of the pages on performance and guarantees, from bench/results.json, which `npm run bench`
// writes.
import { read } from './files.mjs';
import { table } from './table.mjs';

/** Results by group, in the order of the file. */
export function benchResults() {
  return JSON.parse(read('bench/results.json'));
}

/** The groups of each table. */
export const BENCH_TABLES = {
  detection: [
    'crash',
    'detect',
    'mass-crash',
    'quiet',
    'ports',
    'starve',
    'mass-restart',
    'flapping',
  ],
  node: ['import', 'live', 'chaos', 'http', 'pages'],
  large: ['storm', 'scale', 'zones', 'adaptive', 'live-scale'],
  state: ['data', 'values', 'month', 'aggregates'],
  queries: ['queries'],
  calls: ['coordination', 'ring-weights'],
  locks: ['start', 'locks', 'lock-idle', 'pm2'],
  cache: ['cache'],
  services: ['services'],
  compression: ['compression'],
  adapters: ['socket-io', 'next-cache', 'rate-limit', 'exact-limit', 'nestjs'],
  security: ['security', 'identities', 'tls'],
  simulator: ['speed', 'testing', 'rumor', 'flagship', 'scenarios', 'reality', 'advice'],
};

/**
 * Results that add little, or whose figure stands elsewhere. A pattern matches `what; conditions`
 * of a line.
 */
const omitted = {
  crash: /blocked process/,
  live: /^50 agents|agents crashes|UDP payload/,
  nestjs: /^lines/,
  'mass-crash': /18 of 20/,
  starve: /^Lifeguard without|relative to/,
  'mass-restart': /3 seeds/,
  flapping: /for 15 s/,
  chaos: /descriptors/,
  pages: /with 1,000 nodes/,
  storm: /^200/,
  zones: /between zones: (5 power|11 events)|whole zone/,
  adaptive: /; 100 nodes|slowest/,
  'live-scale': /250/,
  data: /^adaptive|^comparison every/,
  queries: /N = 10,/,
  coordination: /keys that move/,
  locks: /hand-overs/,
  'next-cache': /^(fetch|unstable)/,
  security: /invalid packets per second|each of 10 |packet of 100 B/,
  identities: /allow list/,
  tls: /; 10 nodes/,
  speed: /events per node|N = 5,000/,
  reality: /crash is known to 50 %/,
};

/** Measurements of several groups. A cell that repeats the one above it is shortened. */
export function benchTable(groups) {
  const results = benchResults();
  const rows = groups.flatMap((group) =>
    results[group].lines
      .filter(({ what, on }) => !omitted[group]?.test(`${what}; ${on}`))
      .map(withSystemNames)
      .map(({ what, on, measured }) => [
        withoutNotes(what),
        withoutNotes(on),
        roundRatios(withoutNotes(measured)),
      ])
      .map((row, i, all) => [
        i === 0 ? `\`${group}\`` : '',
        ...row.map((cell, at) => (at < 2 && cell === all[i - 1]?.[at] ? 'the same' : cell)),
      ]),
  );
  return table(['group', 'what', 'conditions', 'result'], rows);
}

/** Moves the names of compared systems from the end of `what` to their values. */
function withSystemNames(line) {
  const [what, systems] = line.what.split(/: (?=hearsay; )/);
  if (systems === undefined) return line;
  const values = line.measured.split('; ');
  const named = systems.split('; ').map((system, i) => `${system} ${values[i]}`);
  return { ...line, what, measured: named.join('; ') };
}

/** Keeps two digits, because the third differs from run to run. */
function roundRatios(text) {
  return text.replaceAll(/\b[1-9]\.\d\d(?= ×)/g, (ratio) => Number(ratio).toFixed(1));
}

/** Removes what concerns one run only: its load, controls and samples, and an earlier release. */
function withoutNotes(text) {
  return text
    .replace(/ and two with a leak| other(?= agents in ten)/, '')
    .replaceAll(/, without the first third.*$| \(([\d.]+, )+[\d.]+\)$/g, '')
    .replace(/[,;] (load [\d.]+|process \d+ % busy).*$/, '')
    .replace(/; \d+ % of the released.*$/, '');
}

/** The machines, each with the groups that were measured on it. */
export function benchMachines() {
  const inColumns = ['event-scale', 'soak', 'lock-recovery', 'lock-faults'];
  const groups = ['brokers', ...inColumns, ...Object.values(BENCH_TABLES).flat()];
  const machineOf = (group) => benchResults()[group].machine.replace(/, load .*$/, '');
  const rows = [...new Set(groups.map(machineOf))].map((machine) => [
    machine,
    groups
      .filter((group) => machineOf(group) === machine)
      .map((group) => `\`${group}\``)
      .join(', '),
  ]);
  return table(['machine', 'groups'], rows);
}

/** A row for each line of a group, and a column for each of its values. */
export function columnTable(group, firstHead) {
  const { lines } = benchResults()[group];
  const head = [firstHead, ...columnsOf(lines[0]).map(([name]) => name)];
  const rows = lines.map((line) => [line.what, ...columnsOf(line).map(([, value]) => value)]);
  return table(head, rows, { right: head.map((_, i) => i > 0) });
}

const storms = {
  'storms-run-once': '`runOnce`',
  'storms-send': '`send`',
  'storms-writes': 'writes',
  'storms-ring': '`ring`',
  'storms-everywhere': '`everywhere`',
  'storms-change': '`change`',
};

/** A row for each measure of each feature, a column for each kind of fault. The total is first. */
export function stormTable() {
  const linesOf = (group) => {
    const { lines } = benchResults()[group];
    return [lines.at(-1), ...lines.slice(0, -1)];
  };
  const rows = Object.entries(storms).flatMap(([group, feature]) => {
    const columns = linesOf(group).map(columnsOf);
    return columns[0].map(([measure], i) => [
      i === 0 ? feature : '',
      measure,
      ...columns.map((column) => column[i][1]),
    ]);
  });
  const head = ['', '', ...linesOf('storms-send').map(({ what }) => what)];
  return table(head, rows, { right: head.map((_, i) => i > 1) });
}

/** Names and values of a result of the form `jobs: 120; skipped: 0`. */
function columnsOf({ measured }) {
  return measured.split('; ').map((column) => column.split(': '));
}

/** Measured with LAN defaults on two cores, loopback, all agents in one process. */
const others = [
  ['memberlist 0.7.0', '1.04 s; 60 … 66 s in 2 of 10 runs', '11.4 s (9.8 … 13.0)', '93 → 93'],
  ['Serf 0.11.0', '1.0 s; 60 s in 1 of 3 runs', '10.0 s (9.5 … 12.3)', '225'],
  ['chitchat 0.13.0', '5 … 6 s', '10.0 s (9.0 … 12.0)', '3,100 → 30,200'],
  ['foca 2.0.0', '1 … 30 s', '10.0 s (9.4 … 12.3)', '50 → 83'],
];

/** Live agents of hearsay and of other systems: time until all agree, and traffic. */
export function liveComparison() {
  const head = [
    '',
    '50 nodes join',
    'a process crashes, N = 100',
    'UDP bytes/s at rest, N = 10 → 100',
  ];
  return table(head, [hearsayRow(), ...others]);
}

/** The result of the first line of a group whose `what` matches. */
export function resultOf(group, pattern) {
  const line = benchResults()[group].lines.find(({ what }) => pattern.test(what));
  if (line === undefined) throw new Error(`bench/results.json: no ${group} result for ${pattern}`);
  return line.measured;
}

function hearsayRow() {
  const medianAndWorst = (pattern) => {
    const [median, worst] = resultOf('live', pattern).split(', ');
    return `${median} (worst ${worst})`;
  };
  const bytes = (agents) =>
    resultOf('live', new RegExp(`each of ${agents} idle`)).replace(/ B\/s$/, '');
  return [
    '**hearsay**',
    medianAndWorst(/^50 agents join/),
    medianAndWorst(/agents crashes/),
    `${bytes(10)} → ${bytes(100)}`,
  ];
}
