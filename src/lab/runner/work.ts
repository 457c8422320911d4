import type { Experiment, ExperimentHost, Run } from './experiment.ts';
import type { PlannedRun } from './plan.ts';
import type { RunCost } from './run-cost.ts';

/** Independent runs of one pure function. */
export interface Work<I, R> {
  readonly inputs: readonly I[];
  readonly run: (input: I) => R;
  readonly cost: (input: I) => RunCost;
  /** The export of `pool/worker.ts` that does the same in another thread. */
  readonly worker: 'experiments' | 'scenarios';
  /** True for a user's own protocol, which only this thread has loaded. */
  readonly isLocal: (input: I) => boolean;
  readonly workersMax?: number;
}

export function experimentWork(
  experiment: Experiment,
  inputs: readonly PlannedRun[],
  host: ExperimentHost,
): Work<PlannedRun, Run> {
  const all = new Set(inputs.map(({ settings }) => settings));
  const costs = new Map(Array.from(all, (settings) => [settings, experiment.cost(settings)]));
  return {
    inputs,
    run: (input) => runOnce(experiment, input, host),
    cost: ({ settings }) => costs.get(settings)!,
    worker: 'experiments',
    isLocal: ({ settings }) => 'design' in settings && settings.design === host.own?.name,
    ...(experiment.isTimed && { workersMax: 1 }),
  };
}

export function runOnce(experiment: Experiment, planned: PlannedRun, host: ExperimentHost): Run {
  const { run, seed, settings } = planned;
  const measured = experiment.run({ ...settings, seed }, host) as object;
  const ending = experiment.ending?.(measured, settings);
  const ended = (row: object): object => ({ ...row, ...ending });
  const result = Array.isArray(measured) ? measured.map(ended) : ended(measured);
  return { run, seed, settings, result };
}
