import type { Command } from 'commander';
import { detect, type DetectOptions, type DetectResult } from '../../membership/detect.ts';
import { integerBetween, exitWithUsageError } from '../../../cli/flags.ts';
import { addOutputFlags, checkOutputFlags } from '../result-files.ts';
import { answerEach, type Answer } from '../answer-each.ts';
import type { OutputFlags } from '../result-files.ts';
import type { ResultReport } from '../html-report.ts';
import { barRows } from '../charts/row-charts.ts';
import { addTimeFlags, timesOf, type TimeFlags } from '../heartbeat-flags.ts';
import { checkRuns } from '../check-cost.ts';
import { detectCost } from '../../pool/run-cost.ts';
import { mean } from '../../statistics.ts';
import { runSummary } from '../text/run-summary.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { runAll } from '../progress.ts';
import { seedsOf } from '../flags.ts';
import { addCommonFlags, type CommonFlags } from '../design-flags.ts';
import type { SimTexts } from '../text/english.ts';
import { measureTable } from '../text/measure-table.ts';
import { numberText, protocolHint, runLabel, wrapped } from '../text/results.ts';
import { detectReasons } from '../text/reasons.ts';
import { ownDesign } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';

interface DetectFlags extends CommonFlags, OutputFlags, TimeFlags {
  readonly crash: number;
  readonly powerOff?: boolean;
}

const NODES_DEFAULT = 100;
const CRASHES_MAX = 9999;

const EXAMPLES = `
All nodes know each other at the start. Times are in ms after the crash.

A false suspicion or death of a healthy node counts once. "nodes that believed
them" adds up the nodes that believed each one.

messages/node/s and bytes/node/s are what a node sends in the 30 s before the
crash. Bytes include the envelope of 40 bytes around each message, but no
headers of IP, UDP or TCP.

Examples:
  hearsay sim detect --design hearsay --runs 20
  hearsay sim detect --design hearsay --nodes 10,100 --loss 0,10%
  hearsay sim detect --design heartbeat --nodes 50 --crash 3 --loss 0.05
  hearsay sim detect --nodes 20 --suspect-after 2s --loss 30%
  hearsay sim detect --design hearsay --power-off --json`;

export function registerDetect(sim: Command): void {
  const command = addOutputFlags(addCommonFlags(sim.command('detect')))
    .description('measure how fast all members know of a crash, and false suspicions')
    .option('--crash <c>', 'number of nodes that crash', integerBetween(0, CRASHES_MAX), 1)
    .option('--power-off', 'the machines fail too, so they refuse no connections');
  addOwnDesign(addTimeFlags(command))
    .addHelpText('after', EXAMPLES)
    .action((files: OutputFlags) => {
      checkOutputFlags(command, files);
      return answerEach(command, ['nodes', 'loss'], (flags: DetectFlags) => {
        const plan = plannedRuns(command, flags);
        return () => answer(command, plan, flags);
      });
    });
}

function answer(command: Command, plan: readonly DetectOptions[], flags: DetectFlags): Answer {
  checkRuns(
    command,
    plan.map((run) => detectCost(run)),
  );
  const own = ownDesign();
  const results = runAll(
    flags.lang,
    plan,
    own?.detect.bind(own) ?? detect,
    (run) => detectCost(run).ms,
  );
  const texts = SIM_TEXTS[flags.lang];
  const text = detectText(results, flags.powerOff === true, texts);
  const figures = (['allDeadMs', 'falseDeaths', 'bytesPerNodePerSecond'] as const).map(
    (key) =>
      [
        texts.detect.measures[key],
        numberText(mean(results.flatMap((result) => result[key] ?? [])), DIGITS[key]),
      ] as const,
  );
  return {
    json: flags.runs === undefined ? results[0]! : results,
    text,
    rows: results.map((result) => ({ ...result })),
    figures: Object.fromEntries(figures),
    report: () => reportOf(results, text, texts),
  };
}

function reportOf(results: readonly DetectResult[], table: string, texts: SimTexts): ResultReport {
  const { measures, question: title } = texts.detect;
  const bars = (['firstSuspectedMs', 'firstDeadMs', 'allDeadMs'] as const).map((key) => {
    const times = results.flatMap((result) => result[key] ?? []);
    return { row: measures[key], value: times.length === 0 ? null : mean(times) };
  });
  const runs = results
    .filter(({ crash }) => crash > 0)
    .map(({ allDeadMs }) => ({ measures: { crashKnown100Ms: allDeadMs } }));
  const chart = {
    title,
    caption: runLabel(results, texts).trim(),
    spec: barRows(bars, `${texts.columns.mean} (ms)`),
  };
  return { title, summary: runSummary(runs, texts), charts: [chart], table };
}

function plannedRuns(command: Command, flags: DetectFlags): DetectOptions[] {
  const {
    design,
    nodes = NODES_DEFAULT,
    loss,
    seed: first,
    crash,
    powerOff = false,
    runs = 1,
  } = flags;
  if (crash >= nodes) {
    exitWithUsageError(
      command,
      '--crash',
      `give 0 to ${nodes - 1}: one of the ${nodes} nodes must survive`,
    );
  }
  const tuning = { heartbeat: timesOf(command, flags) };
  return seedsOf(first, runs).map((seed) => ({
    design,
    nodes,
    crash,
    powerOff,
    loss,
    seed,
    tuning,
  }));
}

/** A table with one row for each measure, over all runs. */
export function detectText(
  results: readonly DetectResult[],
  isPowerOff: boolean,
  texts: SimTexts,
): string {
  const { design, nodes, crash, loss } = results[0]!;
  const head = texts.detect.head(nodes, crash, isPowerOff, texts.percent(loss));
  const measures = Object.entries(DIGITS).map(([name, digits]) => {
    const key = name as keyof typeof DIGITS;
    const values = results.map((result) => result[key]);
    return { label: texts.detect.measures[key], digits, values };
  });
  const table = measureTable(measures, results.length, texts);
  const title = `${protocolHint(design, texts)}${texts.system(design)}, ${head}`;
  const notes = [
    texts.detect.columns,
    results.length > 1 ? texts.statistics : '',
    detectReasons(results, texts),
  ];
  return `${title}\n\n${table}${runLabel(results, texts)}${notes.map(wrapped).join('')}`;
}

/** Digits after the point, in the order of the table. */
const DIGITS: Readonly<Record<keyof SimTexts['detect']['measures'], number>> = {
  firstSuspectedMs: 0,
  firstDeadMs: 0,
  allDeadMs: 0,
  falseSuspicions: 2,
  falseSuspicionViews: 2,
  falseDeaths: 2,
  falseDeathViews: 2,
  messagesPerNodePerSecond: 1,
  bytesPerNodePerSecond: 0,
};
