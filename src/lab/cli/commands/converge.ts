import { InvalidArgumentError, type Command } from 'commander';
import { combinations } from '../../combinations.ts';
import { converge, estimateConverge } from '../../membership/converge.ts';
import type { ConvergeOptions, ConvergeResult } from '../../membership/converge.ts';
import type { ConvergeRoundsOptions } from '../../membership/converge-rounds.ts';
import { convergeChart } from '../charts/converge-chart.ts';
import { addOutputFlags, checkOutputFlags, writeResultFiles } from '../result-files.ts';
import type { OutputFlags } from '../result-files.ts';
import type { ResultReport } from '../html-report.ts';
import { exitWithUsageError, integerBetween, listOf } from '../../../cli/flags.ts';
import { HEARTBEAT_MODES } from '../../../systems/heartbeat/config.ts';
import type { HeartbeatConfig, HeartbeatMode } from '../../../systems/heartbeat/config.ts';
import { convergeSummary, convergeTableText, convergeText } from '../text/converge-text.ts';
import { classicRows, classicText, narrowed } from '../text/classic-text.ts';
import { wrapped } from '../text/results.ts';
import type { SimTexts } from '../text/english.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { writeError, writeJson, writeText } from '../../../cli/output.ts';
import { runAll } from '../progress.ts';
import { seedsOf } from '../flags.ts';
import { addCommonFlags, type CommonFlags } from '../design-flags.ts';
import { addTimeFlags, hasTimes, timesOf, type TimeFlags } from '../heartbeat-flags.ts';
import { checkRuns } from '../check-cost.ts';
import { convergeCost } from '../../pool/run-cost.ts';
import { DESIGN_OPTIONS } from '../../systems/design-options.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { ownDesign } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';
import { OWN_TEXTS } from '../own/own-texts.ts';

interface ConvergeFlags extends Omit<CommonFlags, 'nodes' | 'loss'>, OutputFlags, TimeFlags {
  readonly loss: readonly number[];
  readonly nodes?: readonly number[];
  readonly fanout?: readonly number[];
  readonly mode?: readonly HeartbeatMode[];
  readonly peers?: number;
  readonly classic?: boolean;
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
/** The experiment with which introductions to gossip begin. */
const CLASSIC = { ...SIMULATED_TABLE, peers: 2 };

/** Time of a run of the model. */
const MODEL_MS_PER_NODE = 0.005;

const NODES_DEFAULT = 100;
const FANOUT_DEFAULT = 3;

const EXAMPLES = `
Without options it prints a table for 5 to 1,000 nodes, fanout 1 to 5 and three
loss rates, from a model of the heartbeat protocol. With sizes, fanouts, peers,
times, several modes or another protocol, it simulates every message. The mode
is push in a table, and push-pull for one setting.

--classic stands for --nodes 5,10,20,50,100 --fanout 2,3,5 --peers 2 --mode push
--runs 5, and each of these flags changes it. Its table and CSV have one row for
each size and fanout; --json has every run.

Examples:
  hearsay sim converge --classic --csv table.csv
  hearsay sim converge --classic --design ./agent.mjs
  hearsay sim converge --nodes 10,100 --mode push,pull,push-pull --peers 2
  hearsay sim converge --nodes 100 --fanout 3 --mode push --runs 20
  hearsay sim converge --design hearsay --nodes 200 --loss 5% --json`;

export function registerConverge(sim: Command): void {
  const command = addOutputFlags(addCommonFlags(sim.command('converge')))
    .description('measure the time until all nodes of a new cluster know each other')
    .option('--classic', 'the classic experiment: agents with heartbeat tables')
    .option('--fanout <k,…>', 'contacts of a node in each round', listOf(integerBetween(1, 64)))
    .option(
      '--peers <k>',
      'each node knows k random others at first, not one seed node',
      integerBetween(1, 64),
    );
  addTimeFlags(command)
    .option('--mode <mode,…>', HEARTBEAT_MODES.join(', '), listOf(parseMode))
    .addHelpText('after', EXAMPLES)
    .action((flags: ConvergeFlags) => measure(command, withDefaults(command, flags)));
  addOwnDesign(command);
}

/** A file keeps its own defaults for the mode and the fanout. */
function withDefaults(command: Command, flags: ConvergeFlags): ConvergeFlags {
  const own = ownDesign();
  if (own === undefined)
    return flags.classic === true ? { ...CLASSIC, mode: ['push'], ...flags } : flags;
  const column = ['fanout', 'mode'].find((name) => name in own.options);
  if (column !== undefined) exitWithUsageError(command, '--set', `use --${column} here`);
  return {
    nodes: SIMULATED_TABLE.nodes,
    runs: SIMULATED_TABLE.runs,
    ...(flags.classic === true && CLASSIC),
    ...flags,
    design: own.name as ConvergeFlags['design'],
  };
}

async function measure(command: Command, flags: ConvergeFlags): Promise<void> {
  const { classic = false, design, peers } = flags;
  const own = ownDesign();
  checkOutputFlags(command, flags);
  if (classic && design !== 'heartbeat' && own === undefined)
    exitWithUsageError(command, '--classic', 'it runs the design heartbeat: leave out --design');
  const hasLoss = command.getOptionValueSource('loss') !== 'default';
  const times = timesOf(command, flags);
  const intervalMs = own?.roundMs ?? roundMs(design, times);
  const plan = isModelled(flags) ? [] : plannedRuns(flags, times);
  checkRuns(command, plan.map(convergeCost));
  const results = isModelled(flags)
    ? runAll(
        flags.lang,
        plannedEstimates(flags, hasLoss),
        estimateConverge,
        ({ nodes }) => nodes * MODEL_MS_PER_NODE,
      )
    : runAll(
        flags.lang,
        plan,
        (run) => own?.converge(run, flags.fanout !== undefined) ?? converge(run),
        (run) => convergeCost(run).ms,
      );
  const text = textOf(results, flags, intervalMs);
  if (flags.json === true)
    writeJson(flags.runs === undefined && results.length === 1 ? results[0] : results, 2);
  else writeText(classic ? narrowed(text) : text);
  const rows = classic
    ? classicRows(results)
    : results.map((run) => ({
        ...run,
        seconds: run.timeMs && Math.round(run.timeMs) / 1000,
        peers: peers ?? null,
        intervalMs,
      }));
  await writeResultFiles(command, flags, rows, () =>
    reportOf(results, text, SIM_TEXTS[flags.lang]),
  );
}

function textOf(
  results: readonly ConvergeResult[],
  flags: ConvergeFlags,
  intervalMs: number,
): string {
  const texts = SIM_TEXTS[flags.lang];
  if (isModelled(flags)) return convergeTableText(results, texts);
  const own = ownDesign() && OWN_TEXTS[flags.lang];
  const headOf =
    own &&
    (({ design, loss }: ConvergeResult) => own.classic(design, intervalMs, texts.percent(loss)));
  if (flags.classic === true) return classicText(results, texts, flags.peers, intervalMs, headOf);
  const start = own && flags.peers === undefined ? own.allPeers : texts.converge.start(flags.peers);
  const { mode } = results[0]!;
  const why = flags.mode === undefined && mode !== null ? texts.converge.defaultMode(mode) : '';
  return convergeText(results, texts, start) + wrapped(own?.rounds(intervalMs) ?? why);
}

/** The length of a round. Redis has no option for it, and counts seconds. */
function roundMs(design: ConvergeFlags['design'], times: Partial<HeartbeatConfig>): number {
  if (design === 'heartbeat') return times.gossipIntervalMs!;
  const option = DESIGN_OPTIONS[design].find(({ name }) =>
    /^(gossipI|aliveI|i)ntervalMs$/.test(name),
  );
  return Number(option?.default ?? 1000);
}

function hasFanout(design: ConvergeFlags['design']): boolean {
  if (ownDesign() !== undefined) return true;
  return DESIGN_OPTIONS[design].some(({ name }) =>
    /^(fanout|gossipFanout|gossipNodes)$/.test(name),
  );
}

function parseMode(text: string): HeartbeatMode {
  const mode = HEARTBEAT_MODES.find((each) => each === text);
  if (mode !== undefined) return mode;
  throw new InvalidArgumentError(`Choose from ${HEARTBEAT_MODES.join(', ')}.`);
}

function isModelled(flags: ConvergeFlags): boolean {
  const { design, nodes, fanout, mode = [], peers } = flags;
  return (
    design === 'heartbeat' &&
    mode.length < 2 &&
    (nodes ?? fanout ?? peers) === undefined &&
    !hasTimes(flags)
  );
}

function plannedEstimates(flags: ConvergeFlags, hasLoss: boolean): ConvergeRoundsOptions[] {
  const modes = flags.mode ?? (['push', 'push-pull'] as const);
  return combinations({
    mode: modes,
    loss: hasLoss ? flags.loss : TABLE.loss,
    nodes: TABLE.nodes,
    fanout: TABLE.fanout,
    seed: seedsOf(flags.seed, flags.runs ?? TABLE.runs),
  });
}

function plannedRuns(flags: ConvergeFlags, heartbeat: Partial<HeartbeatConfig>): ConvergeOptions[] {
  const { design, loss, peers } = flags;
  const hasModes = ownDesign() ? flags.mode !== undefined : design === 'heartbeat';
  if (flags.mode && !hasModes) writeError(PROGRESS_TEXTS[flags.lang].noModes(design));
  const { nodes = [NODES_DEFAULT], fanout = [FANOUT_DEFAULT] } =
    (flags.nodes ?? flags.fanout) ? flags : SIMULATED_TABLE;
  if ((flags.fanout || fanout.length > 1) && !hasFanout(design))
    writeError(PROGRESS_TEXTS[flags.lang].noFanout(design));
  const isTable = nodes.length * fanout.length * (flags.mode?.length ?? 1) > 1;
  return combinations({
    mode: hasModes ? (flags.mode ?? ([isTable ? 'push' : 'push-pull'] as const)) : [undefined],
    loss,
    nodes,
    fanout,
    seed: seedsOf(flags.seed, flags.runs ?? (isTable ? SIMULATED_TABLE.runs : 1)),
  }).map((setting) => ({ ...setting, design, peers, heartbeat }));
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
