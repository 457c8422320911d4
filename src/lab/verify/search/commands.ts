/** Commands of operators in a random scenario, nodes that join late, and name conflicts. */
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { randomGroup } from './network-faults.ts';
import { restartOf } from './node-faults.ts';
import type { FaultGenerator, ScenarioChoices } from '../../basics/scenario-choices.ts';

export const OPERATOR_FAULTS: Readonly<Record<string, FaultGenerator>> = {
  leave(choices) {
    const node = choices.pickNode();
    const [atMs, untilMs] = choices.randomSpan();
    const back: ScenarioFault = { atMs: untilMs, ...restartOf(choices, node) };
    return [{ atMs, type: 'command', node, command: 'leave' }, back];
  },
  evict(choices) {
    const [node, argument] = choices.pickSome(choices.names, 2) as [string, string];
    const [atMs, untilMs] = choices.randomSpan();
    const back: ScenarioFault = { atMs: untilMs, ...restartOf(choices, argument) };
    return [{ atMs, type: 'command', node, command: 'evict', argument }, back];
  },
  update(choices) {
    const node = choices.pickNode();
    return Array.from({ length: choices.between(1, 4) }, (_, i) => ({
      atMs: choices.randomTime(),
      type: 'command',
      node,
      command: 'update',
      argument: `${i}`.repeat(choices.chance(0.2) ? 400 : 3),
    }));
  },
  join(choices) {
    const [node, other] = choices.pickSome(choices.names, 2) as [string, string];
    const argument = choices.initialAddress(other);
    return [{ atMs: choices.randomTime(), type: 'command', node, command: 'join', argument }];
  },
  departure,
  latecomer(choices) {
    const name = `late${choices.extraNodes.length}`;
    choices.extraNodes.push({ name, address: choices.newAddress(), atMs: choices.randomTime() });
    return [];
  },
  /** Members join and leave, each with a new name. */
  turnover(choices) {
    const everyMs = choices.between(10_000, 20_000);
    const staysMs = choices.between(5_000, 30_000);
    const faults: ScenarioFault[] = [];
    for (let atMs = choices.fromMs; atMs + staysMs < choices.untilMs; atMs += everyMs) {
      const node = `guest${choices.extraNodes.length}`;
      choices.extraNodes.push({ name: node, address: choices.newAddress(), atMs });
      faults.push({ atMs: atMs + staysMs, type: 'command', node, command: 'leave' });
    }
    return faults;
  },
  namesake(choices) {
    // A seed that lost a name conflict would leave the others without a seed.
    const [member] = choices.pickSome(
      choices.names.filter((name) => choices.mayMove(name)),
      1,
    );
    if (member === undefined) return [];
    const name = `second-${member}-${choices.extraNodes.length}`;
    const [atMs, untilMs] = choices.randomSpan();
    choices.extraNodes.push({ name, member, address: choices.newAddress(), atMs });
    if (choices.chance(0.5)) return [];
    // Both start while they cannot reach each other.
    const groups = randomGroup(choices, member);
    const apart = { type: 'partition', groups: [[...groups, name]], name } as const;
    return [
      { atMs, ...apart },
      { atMs: untilMs, type: 'heal', name },
    ];
  },
};

/** A member that leaves or is evicted for good. */
function departure(choices: ScenarioChoices): ScenarioFault[] {
  const argument = choices.expendable.pop();
  if (argument === undefined) return [];
  const atMs = choices.randomTime();
  if (choices.chance(0.5)) return [{ atMs, type: 'command', node: argument, command: 'leave' }];
  return [{ atMs, type: 'command', node: choices.pickNode(), command: 'evict', argument }];
}
