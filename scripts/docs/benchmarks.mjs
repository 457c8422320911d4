// Tables of docs/benchmarks.md, from bench/results.json, which `npm run bench` writes.
import { read } from './files.mjs';
import { table } from './table.mjs';

/** Results by group, in the order of the file. */
export function benchResults() {
  return JSON.parse(read('bench/results.json'));
}

/** Measurements of one group beside their targets. */
export function benchTable(group) {
  if (group.startsWith('storms-')) return columnTable('fault', benchResults()[group].lines);
  if (group === 'growth') return columnTable('members', benchResults()[group].lines);
  const rows = benchResults()[group].lines.map(({ what, on, measured, target, met }) => {
    const aim = met === undefined ? '–' : target;
    return [what, on, measured, met === false ? `**missed: ${target}**` : aim];
  });
  return table(['what', 'conditions', 'result', 'target'], rows);
}

/** Names and values of a result of the form `jobs: 120; skipped: 0`. */
export function columnsOf({ measured }) {
  return measured.split('; ').map((column) => column.split(': '));
}

function columnTable(firstColumn, lines) {
  const head = [firstColumn, ...columnsOf(lines[0]).map(([name]) => name)];
  const rows = lines.map((line) => [line.what, ...columnsOf(line).map(([, value]) => value)]);
  return table(head, rows, { right: head.map((_, i) => i > 0) });
}

/** When and on which machine each group was measured. */
export function benchRuns() {
  const rows = Object.entries(benchResults()).map(([group, { commit, date, machine }]) => [
    `\`${group}\``,
    commit,
    date,
    machine,
  ]);
  return table(['group', 'commit', 'date', 'machine'], rows);
}

const heads = {
  en: ['', '50 nodes join', 'a process crashes, N = 100', 'UDP bytes/s at rest, N = 10 → 100'],
  zh: ['', '50 个节点加入', '一个进程崩溃，N = 100', '空闲时 UDP 字节/秒，N = 10 → 100'],
};

/** Measured with LAN defaults on two cores, loopback, all agents in one process. */
const others = [
  ['memberlist 0.7.0', '1.04 s; 2 of 10: 60 … 66 s', '11.4 s (9.8 … 13.0)', '93 → 93'],
  ['Serf 0.11.0', '1.0 s; 1 of 3: 60 s', '10.0 s (9.5 … 12.3)', '225'],
  ['chitchat 0.13.0', '5 … 6 s', '10.0 s (9.0 … 12.0)', '3,100 → 30,200'],
  ['foca 2.0.0', '1 … 30 s', '10.0 s (9.4 … 12.3)', '50 → 83'],
];

/** Live agents of hearsay and of other systems: time until all agree, and traffic. */
export function liveComparison(language) {
  const rows = language === 'en' ? others : others.map((row) => row.map(inChinese));
  return table(heads[language], [hearsayRow(language), ...rows]);
}

function hearsayRow(language) {
  const { lines } = benchResults().live;
  const measured = (pattern) => {
    const line = lines.find(({ what }) => pattern.test(what));
    if (line === undefined) throw new Error(`bench/results.json: no live result for ${pattern}`);
    return line.measured;
  };
  const medianAndWorst = (pattern) => {
    const [median, worst] = measured(pattern).split(', ');
    return language === 'en' ? `${median} (worst ${worst})` : `${median}（最慢 ${worst}）`;
  };
  const bytes = (agents) => measured(new RegExp(`each of ${agents} idle`)).replace(/ B\/s$/, '');
  return [
    '**hearsay 0.1.0**',
    medianAndWorst(/^50 agents join/),
    medianAndWorst(/agents crashes/),
    `${bytes(10)} → ${bytes(100)}`,
  ];
}

/** Translates cells such as `1.0 s; 1 of 3: 60 s`. */
function inChinese(cell) {
  return cell
    .replace(/; (\d+) of (\d+): (.*)$/, '；$2 次中有 $1 次：$3')
    .replace(/ \((.*)\)$/, '（$1）');
}
