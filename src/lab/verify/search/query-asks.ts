/** Queries in some of the random scenarios. */
import type { Random } from '../../../core/index.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { ProgramOptions } from './data-writes.ts';

/**
 * @param random a separate stream, so that the rest of a seed is the same with and without queries
 */
export function queryAsks(random: Random, options: ProgramOptions): ScenarioFault[] {
  const { names, fromMs, untilMs } = options;
  if (random.float() >= SHARE) return [];
  return Array.from({ length: 1 + random.below(ASKS_MAX) }, () => ({
    atMs: fromMs + random.below(untilMs - fromMs),
    type: 'command',
    node: names[random.below(names.length)]!,
    command: 'query',
    argument: `${1 + random.below(DEADLINE_MS_MAX)}`,
  }));
}

/** Fraction of scenarios. The others test membership alone. */
const SHARE = 0.25;
const ASKS_MAX = 12;
const DEADLINE_MS_MAX = 20_000;
