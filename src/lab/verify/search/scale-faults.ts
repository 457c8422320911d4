/** Faults of large installations: half-broken nodes, many publishers, lost zones. */
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { halfBrokenFaults } from './half-broken.ts';
import { randomGroup } from './minority-faults.ts';
import { restartOf } from './node-faults.ts';
import type { RareFault } from './rare-faults.ts';
import type { ScenarioChoices } from '../../basics/scenario-choices.ts';

export const SCALE_FAULTS: readonly RareFault[] = [
  { share: 0.25, generate: halfBroken },
  { share: 0.15, generate: manyPublishers },
  { share: 0.6, generate: lostZone },
  { share: 0.4, generate: changedZone },
];

/** A group of any size is half broken, beside all other faults. */
function halfBroken(choices: ScenarioChoices): readonly ScenarioFault[] {
  const { allNames, names } = choices;
  const nodes = choices.pickSome(names, choices.between(1, Math.ceil(names.length / 2)));
  const fromMs = choices.between(choices.fromMs, choices.untilMs - BROKEN_MS_MIN);
  const untilMs = choices.between(fromMs + BROKEN_MS_MIN, choices.untilMs);
  return halfBrokenFaults(randomGroup(choices, nodes, allNames, [fromMs, untilMs]));
}

/** Each node publishes one event. */
function manyPublishers(choices: ScenarioChoices): readonly ScenarioFault[] {
  const [fromMs, untilMs] = choices.randomSpan();
  return choices.allNames.map((node) => {
    const atMs = choices.between(fromMs, untilMs);
    return { atMs, type: 'command', node, command: 'publish', argument: `=${node}` };
  });
}

/** A whole zone is cut off, or its nodes fail and restart. */
function lostZone(choices: ScenarioChoices): readonly ScenarioFault[] {
  const zone = choices.zoneOf(choices.pickNode());
  if (zone === undefined) return [];
  const nodes = choices.names.filter((node) => choices.zoneOf(node) === zone);
  const [atMs, untilMs] = choices.randomSpan();
  const type = choices.pick(['partition', 'crash', 'power-off'] as const);
  if (type === 'partition') {
    return [
      { atMs, type, groups: [nodes], name: zone },
      { atMs: untilMs, type: 'heal', name: zone },
    ];
  }
  return nodes.flatMap((node): ScenarioFault[] => [
    { atMs, type, node },
    { atMs: Math.min(untilMs, choices.restartDeadline(node, atMs)), ...restartOf(choices, node) },
  ]);
}

/** A node moves to another zone, or to a new one. */
function changedZone(choices: ScenarioChoices): readonly ScenarioFault[] {
  const zone = choices.zoneOf(choices.pickNode());
  if (zone === undefined) return [];
  const [node, argument] = [choices.pickNode(), choices.pick([zone, 'new'])];
  return [{ atMs: choices.randomTime(), type: 'command', node, command: 'zone', argument }];
}

/** Long enough for three refutations. */
const BROKEN_MS_MIN = 20_000;
