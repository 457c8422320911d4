import { InvalidArgumentError, Option, type Command } from 'commander';
import { compare, REFERENCES, runsFor, type Comparison } from '../../rumor/references.ts';
import { LATENCY_MAX, RUMOR_NODES_MAX, spreadRumors, rumorBytes } from '../../rumor/rumor.ts';
import type { RumorOptions } from '../../rumor/rumor.ts';
import { RUMOR_MODES, type RumorMode } from '../../../systems/rumor/config.ts';
import { STOP_RULES, type StopRuleName } from '../../../systems/rumor/stop-rule.ts';
import type { LatencyRange } from '../../rumor/latency-simulation.ts';
import { exitWithUsageError, integerBetween, listOf } from '../../../cli/flags.ts';
import { lossOption, nodesOption, runsOption, seedOption } from '../flags.ts';
import { Progress } from '../progress.ts';
import { referencesReport, rumorFigures, rumorReport } from '../text/rumor-text.ts';
import { writeError, writeJson, writeText } from '../../../cli/output.ts';
import { addOutputFlags, checkOutputFlags, writeResultFiles } from '../result-files.ts';
import { answerEach, type Answer } from '../answer-each.ts';
import type { OutputFlags } from '../result-files.ts';
import { checkMemory, Forecast } from '../check-cost.ts';
import type { Row } from '../../../core/table.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';

interface RumorFlags extends OutputFlags {
  readonly mode: RumorMode;
  readonly fanout: number;
  readonly stop: StopRuleName;
  readonly k?: number;
  readonly nodes: number;
  readonly loss: number;
  readonly latency?: LatencyRange;
  readonly runs?: number;
  readonly seed: number;
  readonly references?: boolean;
}

const FANOUT_MAX = 1000;
const K_MAX = 1000;
/** Gives a standard error of a tenth of the standard deviation. */
const RUNS_DEFAULT = 100;
/** Time of a run, measured with a few million nodes. */
const MS_PER_NODE = 0.0001;
const MS_PER_NODE_WITH_LATENCY = 0.002;

const EXAMPLES = `
Rounds are synchronous. In each round a node draws its contacts at random from
all nodes, itself included. Rounds are counted until all nodes know the rumor,
or with a stop rule until no node sends it any more. Messages are transmissions
of the rumor; requests for it are not counted. With --loss, requests and the
replies that a stop rule needs are lost, too. With --latency, each message takes
a random time; a node still spreads the rumor from the round after it arrived.

A node stops sending by one of these rules:
  none              never
  infect-and-die    after one round
  blind-coin        after each round with probability 1/k
  blind-counter     after k rounds
  feedback-coin     with probability 1/k for each contact that knew the rumor
  feedback-counter  after k successive rounds in which all contacts knew it
  transmit-limited  after the round of its k-th transmission

Examples:
  hearsay sim rumor --mode push --nodes 100,10000 --fanout 1,3 --runs 20
  hearsay sim rumor --fanout 3 --stop infect-and-die --loss 0.1
  hearsay sim rumor --mode push-pull --latency 0.1..2
  hearsay sim rumor --stop feedback-counter --k 2 --runs 1000 --json
  hearsay sim rumor --references             compare with published values`;

export function registerRumor(sim: Command): void {
  const command = addOutputFlags(sim.command('rumor'))
    .description('simulate how one rumor spreads: rounds, nodes not reached, messages')
    .addOption(
      new Option('--mode <mode>', 'direction in which the rumor travels')
        .choices(RUMOR_MODES)
        .default('push'),
    )
    .addOption(
      new Option('--fanout <k,…>', 'number of contacts of a node in each round')
        .argParser(listOf(integerBetween(1, FANOUT_MAX)))
        .default([1], '1'),
    )
    .addOption(
      new Option('--stop <rule>', 'rule by which a node stops sending')
        .choices(STOP_RULES)
        .default('none'),
    )
    .option('--k <c>', 'parameter k of the stop rule', integerBetween(1, K_MAX))
    .addOption(nodesOption('numbers of nodes', 1, RUMOR_NODES_MAX).default([1000], '1000'))
    .addOption(lossOption('messages lost, such as 0.05 or 5%'))
    .option(
      '--latency <min..max>',
      'time that a message travels, in rounds, such as 0.1..0.5 (default: within the round)',
      parseLatency,
    )
    .addOption(runsOption(`number of runs, with seeds s, s+1, … (default: ${RUNS_DEFAULT})`))
    .addOption(seedOption())
    .option('--references', 'compare with theory and published measurements')
    .option('--json', 'print JSON: one object; with lists or --references an array')
    .addHelpText('after', EXAMPLES)
    .action(async (flags: RumorFlags) => {
      checkOutputFlags(command, flags);
      if (flags.references === true) return runReferences(command, flags);
      return answerEach(
        command,
        ['nodes', 'fanout', 'loss'],
        (one: RumorFlags) => () => answer(command, one),
      );
    });
}

function answer(command: Command, flags: RumorFlags): Answer {
  const { mode, fanout, stop, nodes, loss, latency, seed, runs = RUNS_DEFAULT } = flags;
  const hasK = stop !== 'none' && stop !== 'infect-and-die';
  if (hasK && flags.k === undefined)
    exitWithUsageError(command, '--k', `${stop} needs a value, such as --k 2`);
  if (!hasK && flags.k !== undefined) writeError(PROGRESS_TEXTS[flags.lang].noParameter(stop));
  const k = hasK ? flags.k : undefined;
  const options: RumorOptions = { mode, fanout, stop, k, nodes, loss, latency, runs, seed };
  checkMemory(command, rumorBytes(options));
  // Without latency and a stop rule, a whole round is drawn at once.
  const inRoundsMs = stop === 'none' ? 0 : MS_PER_NODE;
  const runMs = nodes * (latency === undefined ? inRoundsMs : MS_PER_NODE_WITH_LATENCY);
  const forecast = new Forecast(flags.lang, runs * runMs);
  forecast.beginRun(runMs);
  const progress = new Progress(flags.lang, runs, 'runs');
  const sample = spreadRumors(options, () => {
    progress.step();
    forecast.beginRun(runMs);
  });
  progress.clear();
  const report = rumorReport(sample, seed, flags.lang);
  const settings = {
    mode,
    fanout,
    stop,
    k: k ?? null,
    nodes,
    loss,
    latency: latency?.join('..') ?? null,
  };
  const measures = Object.entries(sample.values);
  const rows = Array.from({ length: runs }, (_, run) => ({
    ...settings,
    seed: seed + run,
    ...Object.fromEntries(measures.map(([name, values]) => [name, values[run]!])),
  }));
  const figures = rumorFigures(sample.result, flags.lang);
  return { json: sample.result, text: report.table, rows, figures, report: () => report };
}

/** Parses `0.1..0.5`, or one number for a constant latency. */
function parseLatency(text: string): LatencyRange {
  const [min, max = min, ...more] = text
    .split('..')
    .map((part) => (part === '' ? NaN : Number(part)));
  if (more.length === 0 && min! >= 0 && min! <= max! && max! <= LATENCY_MAX) return [min!, max!];
  throw new InvalidArgumentError(`Give rounds such as 0.1..0.5, from 0 to ${LATENCY_MAX}.`);
}

async function runReferences(command: Command, flags: RumorFlags): Promise<void> {
  const progress = new Progress(flags.lang, REFERENCES.length, 'settings');
  const comparisons = REFERENCES.flatMap((reference) => {
    const compared = compare(reference, flags.runs ?? runsFor(reference), flags.seed);
    progress.step();
    return compared;
  });
  progress.clear();
  if (comparisons.some(({ agrees }) => !agrees)) process.exitCode = 1;
  const [rows, report] = [
    comparisons.map(comparisonJson),
    referencesReport(comparisons, flags.lang),
  ];
  if (flags.json === true) writeJson(rows, 2);
  else writeText(report.table);
  await writeResultFiles(command, flags, rows, () => report);
}

function comparisonJson({ reference, ...measured }: Comparison): Row {
  const { source, mode, fanout, stop, k, nodes } = reference;
  return { source, mode, fanout, stop, k, nodes, ...measured };
}
