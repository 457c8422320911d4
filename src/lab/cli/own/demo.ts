/** `hearsay demo --design`: real processes beside the prediction of the simulator. */
import type { Command } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { writeJson, writeText } from '../../../cli/output.ts';
import type { Language } from '../../../cli/text/language.ts';
import { padEnd, padStart } from '../../../cli/text/width.ts';
import { demoSteps, PAUSE_MS, predictDemo, type StepName } from '../../own/demo-steps.ts';
import { configsOf } from '../../own/own-config.ts';
import { sorted } from '../../basics/statistics.ts';
import { seedsOf } from '../../runner/plan.ts';
import { Progress } from '../progress/progress.ts';
import { wrapped } from '../text/results.ts';
import { DemoProcesses } from './demo-processes.ts';
import { ownDesign } from './loaded-design.ts';
import { OWN_TEXTS } from './own-texts.ts';
import { NODES_MAX } from '../../../cli/commands/demo.ts';
import { sizeOf } from '../../own/topology.ts';
import { refuse } from '../../basics/parameter.ts';

interface DemoFlags {
  readonly design: string;
  readonly nodes: number;
  readonly loss: number;
  readonly json?: boolean;
  readonly lang: Language;
}

/** A time is Infinity, and null in JSON, if the step did not end. */
interface StepResult {
  readonly step: StepName;
  readonly realMs: number;
  readonly predictedMs: Readonly<Record<'min' | 'median' | 'max', number>>;
  /** True within the simulated range, widened by one round. */
  readonly isAsPredicted: boolean;
}

const RUNS = 100;
/** Real processes get twice the longest predicted time, and this much more. */
const PATIENCE_MS = 10_000;

export async function runOwnDemo(command: Command): Promise<void> {
  const { design: path, json = false, lang, loss, nodes: given } = command.opts<DemoFlags>();
  const [design, texts] = [ownDesign()!, OWN_TEXTS[lang].demo];
  const nodes =
    (command.getOptionValueSource('nodes') !== 'cli' && sizeOf(design.topology)) || given;
  if (nodes > NODES_MAX) refuse(`topology: ${nodes} nodes is over the limit of ${NODES_MAX}`);
  design.requireTables();
  const print = (text: string): void => void (json || writeText(text));
  print(`${wrapped(texts.head(design.name, nodes, RUNS))}\n`);
  const seeds = seedsOf(1, RUNS);
  const progress = new Progress(lang, seeds.length, 'runs');
  const runs = seeds.map((seed) => {
    const run = predictDemo(design, nodes, loss, seed);
    progress.step();
    return run;
  });
  progress.clear();
  const configOf = configsOf(
    { nodes, seed: 1, topology: design.topology ?? 'full' },
    () => design.options,
  );
  const configs = Array.from({ length: nodes }, (_, i) => configOf({ name: `n${i}`, seeds: [] }));
  const processes = new DemoProcesses(path, configs, loss);
  const results: StepResult[] = [];
  print(rowText(texts.columns));
  try {
    await processes.spawn();
    processes.start();
    for (const [i, { actions, isDone, name }] of demoSteps(design, nodes).entries()) {
      if (i > 0) await Promise.all([processes.spawn(), processes.until(() => false, PAUSE_MS)]);
      for (const action of actions) processes.apply(action);
      if (isDone === undefined) {
        print(rowText([texts.steps[name], '-', texts.unmeasured]));
        continue;
      }
      const times = sorted(runs.map((run) => run[i]!));
      const realMs = await processes.until(
        isDone,
        2 * (times.findLast(Number.isFinite) ?? 0) + PATIENCE_MS,
      );
      const [min, median, max] = [times[0]!, times[RUNS / 2]!, times.at(-1)!];
      const isAsPredicted = realMs >= min - design.roundMs && realMs <= max + design.roundMs;
      results.push({ step: name, realMs, predictedMs: { min, median, max }, isAsPredicted });
      print(resultText(results.at(-1)!, texts));
    }
  } finally {
    processes.killAll();
  }
  print(`\n${results.every(({ isAsPredicted }) => isAsPredicted) ? texts.inside : texts.outside}`);
  if (results.some(({ realMs }) => realMs === Infinity)) {
    print(texts.unfinished);
    process.exitCode = ExitCode.Failed;
  }
  if (json) writeJson({ design: design.name, nodes, loss, steps: results }, 2);
}

function resultText(result: StepResult, texts: typeof OWN_TEXTS.en.demo): string {
  const { isAsPredicted, predictedMs, realMs, step } = result;
  const [real, min, median, max] = [realMs, ...Object.values(predictedMs)].map((ms) =>
    ms === Infinity ? texts.never : (ms / 1000).toFixed(2),
  );
  const range = min === max ? '' : ` (${min} – ${max})`;
  return rowText([
    texts.steps[step],
    real!,
    `${padStart(median!, 5)}${range}${isAsPredicted ? '' : ' !'}`,
  ]);
}

/** The columns have fixed widths, because each row is printed when its step ends. */
function rowText([step, real, predicted]: readonly string[]): string {
  return `${padEnd(step!, 32)}${padStart(real!, 9)}   ${predicted}`;
}
