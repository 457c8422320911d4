/** Choice of systems, and medians that the load tests share. */
import { median, sorted } from '../../src/lab/statistics.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import type { Round } from './load-cluster.ts';
import type { SystemName } from './systems/client.ts';
import { obstacleOf, SYSTEMS } from './systems/systems.ts';

/** Yields a line for each chosen system that cannot run here. Returns the others. */
export function* usableSystems(
  options: BenchOptions,
  defaults: readonly SystemName[],
): Generator<Measurement, SystemName[]> {
  const usable: SystemName[] = [];
  for (const system of (options.systems ?? defaults) as readonly SystemName[]) {
    const obstacle = obstacleOf(system);
    const what = SYSTEMS[system].title;
    if (obstacle === undefined) usable.push(system);
    else yield { what, on: 'this machine', measured: `not measured: ${obstacle}`, target: '–' };
  }
  return usable;
}

export function medianOf(rounds: readonly Round[], figure: (round: Round) => number): number {
  return median(sorted(rounds.map(figure)));
}

/** Three significant digits. */
export function rounded(value: number): string {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 });
}
