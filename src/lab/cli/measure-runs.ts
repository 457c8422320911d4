import { availableParallelism } from 'node:os';
import { Option, type Command } from 'commander';
import type { MeasuredRun } from '../scenario/measure-scenario.ts';
import { measureAll } from '../pool/measure-pool.ts';
import { runBytes, runMs } from '../pool/run-cost.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { integerBetween } from '../../cli/flags.ts';
import type { Language } from '../../cli/text/language.ts';
import { announceTime, fittingWorkers } from './check-cost.ts';
import { Progress } from './progress.ts';
import type { Remedy } from './text/progress-texts.ts';
import { knownDesigns } from './own/loaded-design.ts';

export function workersOption(): Option {
  return new Option('--workers <n>', 'number of cores to use')
    .argParser(integerBetween(1, 1024))
    .default(availableParallelism(), 'all');
}

/**
 * Measures scenarios in their order. Refuses runs that do not fit into memory, and says first if
 * they take long.
 */
export function measureRuns(
  command: Command,
  scenarios: readonly Scenario[],
  workers: number,
  remedy: Remedy,
  signal?: AbortSignal,
): AsyncGenerator<MeasuredRun> {
  const bytes = scenarios.map(runBytes).reduce((a, b) => Math.max(a, b), 0);
  const threads = fittingWorkers(command, bytes, workers);
  const { lang } = command.opts<{ lang: Language }>();
  return measureWithProgress(lang, scenarios, threads, remedy, signal);
}

async function* measureWithProgress(
  lang: Language,
  scenarios: readonly Scenario[],
  workers: number,
  remedy: Remedy,
  signal: AbortSignal | undefined,
): AsyncGenerator<MeasuredRun> {
  const work = scenarios.map(runMs);
  const progress = new Progress(
    lang,
    scenarios.length,
    'runs',
    work.reduce((a, b) => a + b, 0),
  );
  const onEstimate = (ms: number, cores: number): void => {
    progress.clear();
    announceTime(lang, ms, cores, remedy);
  };
  const results = measureAll(scenarios, { workers, onEstimate, signal, designs: knownDesigns() });
  let done = 0;
  try {
    for await (const result of results) {
      progress.step('', work[done++]);
      yield result;
    }
  } finally {
    progress.clear();
  }
}
