/** Identities in some of the random scenarios, with members that forge data. */
import { Xoshiro128 } from '../../../core/index.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { FORGERY_KINDS } from '../../designs/hearsay/forgeries.ts';
import type { ProgramOptions } from './data-writes.ts';

/** Returns no faults for a scenario without identities. The rest of a seed stays the same. */
export function forgedData(
  seed: number,
  { fromMs, names, untilMs }: ProgramOptions,
): ScenarioFault[] {
  const random = new Xoshiro128(seed, 'identities');
  if (random.float() >= SHARE) return [];
  const pickName = (): string => names[random.below(names.length)]!;
  return FORGERY_KINDS.map((kind) => ({
    type: 'command',
    command: 'forge',
    node: pickName(),
    argument: `${kind}=${pickName()}`,
    atMs: fromMs + random.below(untilMs - fromMs),
  }));
}

/** Fraction of scenarios. They run slower, because each message is encoded. */
const SHARE = 0.2;
