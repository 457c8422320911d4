/**
 * Faults of everyday operation, each in a fixed order: a clock is corrected, a node writes and
 * leaves at once, a member is cut off and its machine replaced.
 */
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { LAST_WRITES_PREFIX } from '../../designs/hearsay/audits/write-audit.ts';
import type { RareFault } from './rare-faults.ts';
import type { ScenarioChoices } from '../../basics/scenario-choices.ts';

export const EVERYDAY_FAULTS: readonly RareFault[] = [
  { share: 0.3, generate: busyDeparture },
  { share: 0.3, generate: replacedMember },
];

/**
 * A clock is wrong by seconds to hours and then right again. The node writes meanwhile, and may
 * restart in between or at one of the steps. After all faults each key is written once more: these
 * writes must win.
 */
export function correctedClock(choices: ScenarioChoices): readonly ScenarioFault[] {
  if (!choices.areClocksNear) return [];
  const node = choices.pickNode();
  const [atMs, untilMs] = choices.randomSpan();
  const mostMs = choices.pick([MINUTE_MS, 10 * MINUTE_MS, 6 * 60 * MINUTE_MS]);
  const byMs = choices.between(1000, mostMs) * choices.pick([1, -1]);
  const faults: ScenarioFault[] = [
    { atMs, type: 'wall-jump', node, byMs },
    { atMs: untilMs, type: 'wall-jump', node, byMs: -byMs },
  ];
  for (let i = choices.between(1, 5); i > 0; i--) {
    const command = choices.pick(['map-set', 'map-set', 'map-delete', 'set']);
    const key = `${LAST_WRITES_PREFIX}${choices.below(KEYS)}`;
    const argument = command === 'map-delete' ? key : `${key}=${i}`;
    const writtenMs = choices.between(atMs, untilMs);
    faults.push({ atMs: writtenMs, type: 'command', node, command, argument });
  }
  if (choices.chance(0.5)) {
    const restartMs = choices.pick([atMs, choices.between(atMs, untilMs), untilMs]);
    const saved = choices.pick(['kept', 'kept', 'wiped'] as const);
    faults.push({ atMs: restartMs, type: 'restart', node, saved });
  }
  for (let key = 0; key < KEYS; key++) {
    const by = choices.pick([node, choices.pickNode()]);
    const writtenMs = choices.untilMs + choices.between(LAST_WRITES_MS / 2, LAST_WRITES_MS);
    const argument = `${LAST_WRITES_PREFIX}${key}=last`;
    faults.push({ atMs: writtenMs, type: 'command', node: by, command: 'map-set', argument });
  }
  return faults;
}

/** A node publishes and writes, and leaves at once. */
function busyDeparture(choices: ScenarioChoices): readonly ScenarioFault[] {
  const gone = choices.expendable.pop();
  const node = gone ?? choices.pickNode();
  if (!choices.mayMove(node)) return [];
  const atMs = choices.between(choices.fromMs, choices.untilMs - 2 * LEAVE_MS_MAX);
  const commands: (readonly [command: string, argument: string])[] = [
    ['publish', `=bye*${choices.pick([1, 100, 1000])}`],
    ['publish-many', `${choices.pick([3, 30, 300])}`],
    ['set', 'b0=bye'],
    ['map-set', `b${choices.below(KEYS)}=${choices.below(1_000_000)}`],
    ['set-large', `b1=${choices.below(100)}*${choices.between(1000, 100_000)}`],
    ['map-set-large', `b9=${choices.below(100)}*${choices.between(1000, 100_000)}`],
  ];
  const chosen = choices.pickSome(commands, choices.between(1, commands.length));
  const leaveMs = atMs + choices.pick([0, 1, 50]);
  const faults = chosen.map(([command, argument]): ScenarioFault => {
    return { atMs: choices.between(atMs, leaveMs), type: 'command', node, command, argument };
  });
  faults.push({ atMs: leaveMs, type: 'command', node, command: 'leave' });
  if (gone !== undefined) return faults;
  const backMs = choices.between(leaveMs + LEAVE_MS_MAX, choices.untilMs);
  return [...faults, { atMs: backMs, type: 'restart', node, saved: 'kept' }];
}

/**
 * A member is cut off. When the others have declared it dead, a new machine gets its name. Then the
 * old one comes back.
 */
function replacedMember(choices: ScenarioChoices): readonly ScenarioFault[] {
  const node = choices.expendable.pop();
  if (node === undefined) return [];
  const cutMs = choices.between(choices.fromMs, choices.untilMs - REPLACED_MS_MAX);
  const replacedMs = cutMs + choices.between(REPLACED_MS_MAX / 4, REPLACED_MS_MAX / 2);
  const healedMs = replacedMs + choices.between(1, REPLACED_MS_MAX / 2);
  const name = `new-${node}`;
  choices.extraNodes.push({ name, member: node, address: choices.newAddress(), atMs: replacedMs });
  return [
    { atMs: cutMs, type: 'partition', groups: [[node]], name: `cut-off ${node}` },
    { atMs: healedMs, type: 'heal', name: `cut-off ${node}` },
  ];
}

const MINUTE_MS = 60_000;
/** Few, so that writes of different clocks meet. */
const KEYS = 3;
/** Time between the other faults and the last writes. Members must see that their clocks agree. */
export const LAST_WRITES_MS = 30_000;
/** Default time to hand over data, and to announce the departure. */
const LEAVE_MS_MAX = 8_000;
/** Twice the time after which a silent member of a small cluster is dead. */
const REPLACED_MS_MAX = 40_000;
