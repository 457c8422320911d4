// The gossip of known systems side by side, as `hearsay sim compare` shows it.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

/** Each run of all designs takes about 30 s of CPU time. */
const RUNS = 9;

/** The runs of the table and the chart. */
let results;

async function compare() {
  const { COMPARED_DESIGNS, planComparison } = await compiled('lab/sweep/compare-systems.js');
  const { headOf, sweepRow } = await compiled('lab/sweep/sweep-results.js');
  const { runAll } = await compiled('lab/pool/run-all.js');
  const { scenarioWork } = await compiled('lab/runner/scenario-work.js');
  const plan = planComparison({
    designs: COMPARED_DESIGNS,
    sizes: [10, 30, 100],
    seeds: Array.from({ length: RUNS }, (_, i) => i + 1),
  });
  const scenarios = plan.runs.map(({ scenario }) => scenario);
  const measured = await runAll(scenarioWork(scenarios));
  const rows = measured.map((result, i) => sweepRow(plan.runs[i], result));
  return { head: headOf(plan), rows };
}

export async function systemsTable() {
  const { medianOf, systemSamples } = await compiled('lab/sweep/system-results.js');
  const { COUNT, sampleText, SECONDS } = await compiled('lab/cli/text/sample-text.js');
  const { systemTitle } = await compiled('lab/designs/system-names.js');
  const rows = systemSamples(await (results ??= compare())).map((system) => {
    const stopped = medianOf(system.stoppedNodes);
    const mark = system.design === 'akka' ? ' †' : '';
    return [
      `[${systemTitle(system.design)}](../../src/${folderOf(system.design)}/README.md)`,
      sampleText(system.powerOffUnusedMs, SECONDS),
      sampleText(system.powerOffMs, SECONDS) + mark,
      sampleText(system.joinMs, SECONDS),
      sampleText(system.falseDeaths, COUNT),
      stopped > 0 ? `${stopped} nodes stop${mark}` : sampleText(system.healedMs, SECONDS),
      ...system.bytes.slice(1).map(medianOf).map(twoDigits),
    ];
  });
  const head = [
    'system',
    'power failure: no longer used, s',
    'declared dead, s',
    'join seen by all, s',
    'false deaths',
    'merge after a partition, s',
    'bytes/s, 30 nodes',
    '100 nodes',
  ];
  const { comparisonAnswer } = await compiled('lab/cli/text/comparison-text.js');
  const { english } = await compiled('lab/cli/text/english.js');
  const { withTitles } = await compiled('lab/sweep/sweep-results.js');
  const answer = comparisonAnswer(withTitles(await results), english);
  return `${answer}\n\n${table(head, rows, { right: head.map((_, i) => i > 0) })}`;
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

function folderOf(design) {
  return design === 'hearsay' ? 'membership' : `systems/${design}`;
}
