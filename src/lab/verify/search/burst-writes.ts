/** Writes that are too frequent for gossip, so that members leave them to their syncs. */
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { Choices } from '../../basics/scenario-choices.ts';

/** Many members write once or for some seconds, to their own state and to few keys of the map. */
export function burstWrites(
  choices: Choices,
  names: readonly string[],
  fromMs: number,
): ScenarioFault[] {
  const withinMs = choices.pick([1, 100, 1000, 4000]);
  const writers = choices.pickSome(names, choices.pick([1, 5, names.length]));
  const writes = Array.from({ length: choices.between(20, 200) }, (_, i): ScenarioFault => {
    const command = choices.pick(['set', 'set', 'map-set', 'map-set', 'delete', 'map-delete']);
    const key = `k${choices.below(30)}`;
    const argument = command.endsWith('delete') ? key : `${key}=${i}`;
    const atMs = fromMs + choices.below(withinMs);
    return { atMs, type: 'command', node: choices.pick(writers), command, argument };
  });
  // Real members exchange state from their start, even without entries.
  const syncs = names.map((node) => ({ atMs: 0, type: 'command', node, command: 'sync' }) as const);
  return [...syncs, ...writes];
}
