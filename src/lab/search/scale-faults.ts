/** Faults of large installations: half-broken nodes, many publishers, lost zones. */
import type { ScenarioFault } from '../../sim/scenario/scenario.ts';
import { restartOf } from './node-faults.ts';
import type { RareFault } from './rare-faults.ts';
import type { ScenarioChoices } from './scenario-choices.ts';

export const SCALE_FAULTS: readonly RareFault[] = [
  { share: 0.25, generate: halfBroken },
  { share: 0.15, generate: manyPublishers },
  { share: 0.6, generate: lostZone },
  { share: 0.4, generate: changedZone },
];

/** Some nodes lose most packets, or receive nothing for half of the time. */
function halfBroken(choices: ScenarioChoices): readonly ScenarioFault[] {
  const nodes = choices.pickSome(choices.names, choices.between(1, 3));
  const fromMs = choices.between(choices.fromMs, choices.untilMs - BROKEN_MS_MIN);
  const untilMs = choices.between(fromMs + BROKEN_MS_MIN, choices.untilMs);
  if (choices.chance(0.5)) {
    return nodes.flatMap((node): ScenarioFault[] => [
      { atMs: fromMs, type: 'loss', node, loss: choices.between(50, 90) / 100 },
      { atMs: untilMs, type: 'loss', node, loss: 0 },
    ]);
  }
  const [name, deafMs] = ['half-broken', choices.between(3_000, BROKEN_MS_MIN)];
  const faults: ScenarioFault[] = [];
  for (let atMs = fromMs; atMs + deafMs <= untilMs; atMs += 2 * deafMs) {
    faults.push({ atMs, type: 'one-way-cut', from: choices.allNames, to: nodes, name });
    faults.push({ atMs: atMs + deafMs, type: 'heal', name });
  }
  return faults;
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
