/** Choice of systems, and medians that the load tests share. */
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import type { Round } from './load-cluster.ts';
import type { SystemName } from './systems/client.ts';
import { fullTitleOf, obstacleOf, SYSTEMS } from './systems/systems.ts';

/** Results of one round by their description. Less is better. */
export type Figures = Record<string, number>;

/** Yardsticks for contributors. They only run if `--systems` names them. */
const ON_REQUEST: ReadonlySet<SystemName> = new Set(['released', 'bare']);

/** Yields a line for each chosen system that cannot run here. Returns the others. */
export function* usableSystems(
  options: BenchOptions,
  able: readonly SystemName[],
): Generator<Measurement, SystemName[]> {
  const usable: SystemName[] = [];
  const isChosen = (name: SystemName) => options.systems?.includes(name) ?? !ON_REQUEST.has(name);
  for (const system of able.filter(isChosen)) {
    const obstacle = obstacleOf(system);
    const what = SYSTEMS[system].title;
    if (obstacle === undefined) usable.push(system);
    else yield { what, on: 'this machine', measured: `not measured: ${obstacle}`, target: '–' };
  }
  return usable;
}

/** The order in a round. Each round starts with another system. */
export function inTurn<T>(systems: readonly T[], round: number): T[] {
  return systems.map((_, i) => systems[(i + round) % systems.length]!);
}

/**
 * Yields a line for each figure, with the median and the range of each system and of its ratio.
 * @param goals the most that a figure of hearsay may be, divided by that of another system
 */
export function* compared(
  results: ReadonlyMap<SystemName, readonly Figures[]>,
  roundLength: string,
  goals: Record<string, Partial<Record<SystemName, number>>>,
): Iterable<Measurement> {
  const [first = []] = results.values();
  const own = results.get('hearsay');
  for (const what of Object.keys(first[0] ?? {})) {
    const columns = [...results].map(([system, rounds]) => ({
      title: fullTitleOf(system),
      values: sorted(rounds.map((round) => round[what]!)),
      goal: undefined as number | undefined,
    }));
    for (const [system, rounds] of results) {
      const goal = goals[what]?.[system];
      if (own === undefined || goal === undefined) continue;
      const values = sorted(rounds.map((round, i) => own[i]![what]! / round[what]!));
      columns.push({ title: `÷ ${SYSTEMS[system].title}`, values, goal });
    }
    const judged = columns.filter(({ goal }) => goal !== undefined);
    const ranges = columns.map(({ values }) => rangeText(values));
    yield {
      what,
      on:
        first.length === 1
          ? `1 round of ${roundLength}`
          : `${first.length} rounds of ${roundLength}: ${ranges.join('; ')}`,
      measured: columns
        .map(({ title, values }) => `${title}: ${rounded(median(values))}`)
        .join('; '),
      target: judged.map(({ title, goal }) => `${title} ≤ ${goal}`).join('; ') || '–',
      met: judged[0] && judged.every(({ values, goal }) => median(values) <= goal!),
    };
  }
}

export function medianOf(rounds: readonly Round[], figure: (round: Round) => number): number {
  return median(sorted(rounds.map(figure)));
}

export function rangeText(values: Iterable<number>): string {
  return `${rounded(Math.min(...values))} to ${rounded(Math.max(...values))}`;
}

/** Three significant digits. */
export function rounded(value: number): string {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 });
}
