import type { Command } from 'commander';
import { ADVICE_RUNS, runSearch, searchKnob } from '../../studies/advice/advise.ts';
import type { Advice, AdviceOptions } from '../../studies/advice/advise.ts';
import { detectCost } from '../../runner/run-cost.ts';
import { adviceChart } from '../charts/advice-chart.ts';
import { addOutputFlags, checkOutputFlags } from '../runner/result-files.ts';
import { answerEach, type Answer } from '../scenario/answer-each.ts';
import type { OutputFlags } from '../runner/result-files.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { integerBetween, parseMilliseconds } from '../../../cli/flags.ts';
import { adviceSummary, adviceText } from '../text/advice-text.ts';
import type { SimTexts } from '../text/english.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import {
  designOption,
  listOption,
  nodesOption,
  seedOption,
  workersOption,
} from '../options/flags.ts';
import { LOSS } from '../../basics/parameter.ts';
import { CPU } from '../../runner/common-settings.ts';
import { fittingRuns } from '../../pool/memory.ts';
import { Progress } from '../progress/progress.ts';
import { detect, type DetectResult } from '../../studies/membership/detect.ts';
import { IS_COMPILED, openPool } from '../../pool/open-pool.ts';
import {
  ADVISED_DESIGNS,
  KNOBS,
  knobText,
  type AdvisedDesign,
  type AdvisedSettings,
  type Knob,
} from '../../studies/advice/knobs.ts';
import { announceTime } from '../progress/check-cost.ts';
import type { Language } from '../../../cli/text/language.ts';

interface AdviseFlags extends OutputFlags {
  readonly design: AdvisedDesign;
  readonly nodes?: number;
  readonly loss: number;
  readonly cpu?: number;
  readonly rtt: number;
  readonly detectWithin?: number;
  readonly bytesPerSecond?: number;
  readonly seed: number;
  readonly workers: number;
}

/** Databases have smaller clusters. Cassandra cannot detect a failure within 10 s. */
const DEFAULTS = {
  hearsay: { nodes: 100, detectWithinMs: 10_000, bytesPerSecond: 1000 },
  serf: { nodes: 100, detectWithinMs: 10_000, bytesPerSecond: Infinity },
  'redis-cluster': { nodes: 12, detectWithinMs: 10_000, bytesPerSecond: Infinity },
  cassandra: { nodes: 12, detectWithinMs: 30_000, bytesPerSecond: Infinity },
} as const;

/** Mean simulated time of a run. Most runs end as soon as the failure is known. */
const RUN_SECONDS = 30;

const EXAMPLES = `
Simulates machine failures with different probe intervals (node timeouts for
Redis Cluster, thresholds for Cassandra). Process crashes can be detected
sooner, because the machine refuses connections. Byte counts exclude IP and UDP
headers (28 bytes per packet). Exits with code 1 if no setting meets both
limits.

Examples:
  hearsay sim advise --design consul --nodes 20 --detect-within 8s
  hearsay sim advise --design redis --nodes 6 --detect-within 5s
  hearsay sim advise --design cassandra --nodes 12 --detect-within 25s
  hearsay sim advise --nodes 500 --loss 0.02 --rtt 40 --detect-within 5s \\
    --bytes-per-second 2000`;

export function registerAdvise(sim: Command): void {
  const command = sim.command('advise');
  addOutputFlags(command)
    .description('find settings that meet your detection time and traffic limits')
    .addOption(
      designOption('system to tune; also accepts consul and redis', ADVISED_DESIGNS).default(
        'hearsay',
      ),
    )
    .addOption(nodesOption('cluster sizes (default: 100; Redis and Cassandra: 12)', 2, 2000))
    .addOption(listOption('loss', LOSS))
    .addOption(listOption('cpu', CPU))
    .option('--rtt <time>', 'round-trip time, in ms or as 40ms', parseMilliseconds, 20)
    .option(
      '--detect-within <time>',
      'time limit for all members to detect a failure (default: 10s; Cassandra: 30s)',
      parseMilliseconds,
    )
    .option(
      '--bytes-per-second <b>',
      'traffic limit per node (default: 1000 for hearsay, none for others)',
      integerBetween(1, 10 ** 9),
    )
    .addOption(seedOption().argParser(integerBetween(0, 2 ** 52)))
    .addOption(workersOption())
    .option('--json', 'print JSON')
    .addHelpText('after', EXAMPLES)
    .action((files: OutputFlags) => {
      checkOutputFlags(command, files);
      return answerEach(
        command,
        ['nodes', 'loss', 'cpu'],
        (flags: AdviseFlags) => () => answer(flags),
      );
    });
}

async function answer(flags: AdviseFlags): Promise<Answer> {
  const { design } = flags;
  const [knob, defaults] = [KNOBS[design], DEFAULTS[design]];
  const options: AdviceOptions = {
    nodes: flags.nodes ?? defaults.nodes,
    loss: flags.loss,
    cpu: flags.cpu,
    rttMs: flags.rtt,
    detectWithinMs: flags.detectWithin ?? defaults.detectWithinMs,
    bytesPerSecond: flags.bytesPerSecond ?? defaults.bytesPerSecond,
    seed: flags.seed,
  };
  const cost = detectCost({ design, nodes: options.nodes }, RUN_SECONDS);
  const workers = Math.min(flags.workers, fittingRuns(cost, false));
  announceTime(flags.lang, (cost.ms * ADVICE_RUNS) / workers, workers);
  const advice = await adviseInPool(options, knob, workers, flags.lang);
  const texts = SIM_TEXTS[flags.lang];
  const text = adviceText(advice, options, knob, texts);
  const isPossible = advice.isFastEnough && advice.isCheapEnough;
  if (!isPossible) process.exitCode = ExitCode.Failed;
  return {
    json: { ...advice, design, native: knob.native(advice.chosen) },
    text,
    rows: advice.tradeOff.map((settings) => ({ ...settings })),
    figures: {
      [texts.advise.knobs[knob.option]]: knobText(knob, advice.chosen),
      [texts.columns.bytesPerSecond]: Math.round(advice.chosen.bytesPerSecond),
      [texts.advise.keepsLimits]: isPossible ? texts.yes : texts.no,
    },
    report: () => reportOf(advice, options, knob, text, texts),
  };
}

function reportOf(
  advice: Advice<AdvisedSettings>,
  options: AdviceOptions,
  knob: Knob,
  table: string,
  texts: SimTexts,
): ResultReport {
  return {
    title: texts.advise.question,
    summary: adviceSummary(advice, options, knob, texts),
    charts: [adviceChart(advice, options, knob, texts)],
    table,
  };
}

/** Does the same as {@link runSearch} on several cores. */
async function adviseInPool(
  options: AdviceOptions,
  knob: Knob,
  workers: number,
  lang: Language,
): Promise<Advice<AdvisedSettings>> {
  const search = searchKnob(options, knob);
  if (!IS_COMPILED) return runSearch(search);
  let next = search.next([]);
  const pool = openPool('studies/membership/detect.js', detect.name, workers);
  try {
    while (next.done !== true) {
      // The number of steps depends on their results, so each has its own bar.
      const progress = new Progress(lang, next.value.length, 'runs');
      const runs = next.value.map(async (plan) => pool.run(plan).finally(() => progress.step()));
      next = search.next((await Promise.all(runs)) as DetectResult[]);
      progress.clear();
    }
    return next.value;
  } finally {
    await pool.destroy();
  }
}
