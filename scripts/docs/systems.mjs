// The gossip of known systems side by side, as `hearsay sim compare` shows it.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

/** The runs of the table and the chart. */
let results;

async function compare() {
  const lab = await compiled('entries/lab.js');
  const { runAll } = await compiled('lab/pool/run-all.js');
  const { scenarioWork } = await compiled('lab/scenario/scenario-work.js');
  const plan = lab.planComparison({
    designs: lab.COMPARED_DESIGNS,
    sizes: [10, 30, 100],
    seeds: [1, 2, 3],
  });
  const scenarios = plan.runs.map(({ scenario }) => scenario);
  const measured = await runAll(scenarioWork(scenarios));
  const rows = measured.map((result, i) => lab.sweepRow(plan.runs[i], result));
  return { head: lab.headOf(plan), rows };
}

export async function systemsTable() {
  const { systemResults } = await compiled('entries/lab.js');
  const { systemTitle } = await compiled('lab/systems/system-names.js');
  const rows = systemResults(await (results ??= compare())).map((system) => [
    `[${systemTitle(system.design)}](../../src/${folderOf(system.design)}/README.md)`,
    seconds(system.powerOffMs),
    seconds(system.joinMs),
    String(system.falseDeaths),
    system.stoppedNodes > 0 ? `${system.stoppedNodes} nodes stop` : seconds(system.healedMs),
    ...system.bytes.slice(1).map(twoDigits),
  ]);
  const head = [
    'system',
    'power failure detected',
    'join seen by all',
    'false deaths',
    'merge after a partition',
    'bytes/s, 30 nodes',
    '100 nodes',
  ];
  return table(head, rows, { right: head.map((_, i) => i > 0) });
}

export async function systemsPicture() {
  const { comparisonCharts, overviewChart } = await compiled('lab/cli/charts/system-charts.js');
  const { chartSvg } = await compiled('lab/cli/charts/render-chart.js');
  const { english } = await compiled('lab/cli/text/english.js');
  const { withTitles } = await compiled('lab/sweep/sweep-results.js');
  const charts = comparisonCharts(withTitles(await (results ??= compare())), english);
  return `${await chartSvg(overviewChart(charts, english))}\n`;
}

function twoDigits(value) {
  return value.toLocaleString('en', { maximumSignificantDigits: 2 });
}

function seconds(ms) {
  if (ms === null) return 'timed out';
  return `${(ms / 1000).toFixed(ms < 9950 ? 1 : 0)} s`;
}

function folderOf(design) {
  return design === 'hearsay' ? 'membership' : `systems/${design}`;
}
