import { Option, type Command } from 'commander';
import { combinations } from '../../combinations.ts';
import { converge, estimateConverge } from '../../membership/converge.ts';
import type { ConvergeOptions, ConvergeResult } from '../../membership/converge.ts';
import type { ConvergeRoundsOptions } from '../../membership/converge-rounds.ts';
import { convergeChart } from '../charts/converge-chart.ts';
import { addOutputFlags, checkOutputFlags, writeResultFiles } from '../result-files.ts';
import type { OutputFlags } from '../result-files.ts';
import type { ResultReport } from '../html-report.ts';
import { integerBetween } from '../../../cli/flags.ts';
import { convergeSummary, convergeTableText, convergeText } from '../text/converge-text.ts';
import type { SimTexts } from '../text/english.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { writeError, writeJson, writeText } from '../../../cli/output.ts';
import { runAll } from '../progress.ts';
import { seedsOf } from '../flags.ts';
import { addCommonFlags, type CommonFlags } from '../design-flags.ts';

interface ConvergeFlags extends CommonFlags, OutputFlags {
  readonly mode?: 'push' | 'push-pull';
  readonly fanout?: number;
}

/** The default table: two seconds of computation. */
const TABLE = {
  nodes: [5, 10, 20, 50, 100, 200, 500, 1000],
  fanout: [1, 2, 3, 5],
  loss: [0, 0.1, 0.3],
  runs: 10,
};
/** The same for a simulated protocol, which takes longer. */
const SIMULATED_TABLE = { nodes: [5, 10, 20, 50, 100], fanout: [2, 3, 5], runs: 5 };

const NODES_DEFAULT = 100;
const FANOUT_DEFAULT = 3;

const EXAMPLES = `
Without --nodes and --fanout it prints a table for 5 to 1,000 nodes, fanout 1 to
5 and three loss rates, from a model of the heartbeat protocol. With them, or
with another protocol, it simulates every message.

Examples:
  hearsay sim converge --csv table.csv
  hearsay sim converge --nodes 100 --fanout 3 --mode push --runs 20
  hearsay sim converge --design hearsay --nodes 200 --loss 0.05 --json`;

export function registerConverge(sim: Command): void {
  const command = addOutputFlags(addCommonFlags(sim.command('converge')))
    .description('measure the time until all nodes of a new cluster know each other')
    .addOption(
      new Option('--mode <mode>', 'gossip mode of the heartbeat protocol').choices([
        'push',
        'push-pull',
      ]),
    )
    .option('--fanout <k>', 'number of receivers in each gossip round', integerBetween(1, 64))
    .addHelpText('after', EXAMPLES)
    .action(async (flags: ConvergeFlags) => {
      checkOutputFlags(command, flags);
      const hasLoss = command.getOptionValueSource('loss') !== 'default';
      const isModelled = isTable(flags) && flags.design === 'heartbeat';
      const results = isModelled
        ? runAll(plannedEstimates(flags, hasLoss), estimateConverge)
        : runAll(plannedRuns(flags), converge);
      const texts = SIM_TEXTS[flags.lang];
      const text = (isModelled ? convergeTableText : convergeText)(results, texts);
      if (flags.json === true)
        writeJson(flags.runs === undefined && !isTable(flags) ? results[0] : results, 2);
      else writeText(text);
      const rows = results.map((result) => ({ ...result }));
      await writeResultFiles(command, flags, rows, () => reportOf(results, text, texts));
    });
}

function isTable({ nodes, fanout }: ConvergeFlags): boolean {
  return nodes === undefined && fanout === undefined;
}

function plannedEstimates(flags: ConvergeFlags, hasLoss: boolean): ConvergeRoundsOptions[] {
  const modes = flags.mode === undefined ? (['push', 'push-pull'] as const) : [flags.mode];
  return combinations({
    mode: modes,
    loss: hasLoss ? [flags.loss] : TABLE.loss,
    nodes: TABLE.nodes,
    fanout: TABLE.fanout,
    seed: seedsOf(flags.seed, flags.runs ?? TABLE.runs),
  });
}

function plannedRuns(flags: ConvergeFlags): ConvergeOptions[] {
  const { design, loss } = flags;
  const mode = design === 'heartbeat' ? flags.mode : undefined;
  if (flags.mode !== mode) writeError(`--mode is ignored: the design ${design} has no modes`);
  const table = isTable(flags);
  return combinations({
    design: [design],
    mode: [mode],
    nodes: table ? SIMULATED_TABLE.nodes : [flags.nodes ?? NODES_DEFAULT],
    fanout: table ? SIMULATED_TABLE.fanout : [flags.fanout ?? FANOUT_DEFAULT],
    loss: [loss],
    seed: seedsOf(flags.seed, flags.runs ?? (table ? SIMULATED_TABLE.runs : 1)),
  });
}

function reportOf(
  results: readonly ConvergeResult[],
  table: string,
  texts: SimTexts,
): ResultReport {
  return {
    title: texts.converge.question,
    summary: convergeSummary(results, texts),
    charts: [convergeChart(results, texts)],
    table,
  };
}
