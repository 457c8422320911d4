/**
 * Faults of machines, processes and clocks for random scenarios. All end before `untilMs`, so that
 * every guarantee must hold some time later.
 */
import type { Fault } from '../../../sim/faults/fault.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { FaultGenerator, ScenarioChoices } from '../../basics/scenario-choices.ts';

export const NODE_FAULTS: Readonly<Record<string, FaultGenerator>> = {
  crash: (choices) => outage(choices, { type: 'crash', node: choices.pickNode() }),
  'power-off': (choices) => outage(choices, { type: 'power-off', node: choices.pickNode() }),
  restart(choices) {
    const node = choices.pickNode();
    return [{ atMs: choices.randomTime(), ...restartOf(choices, node) }];
  },
  'crash-loop': crashLoop,
  rack: rackFails,
  'mass-restart': massRestart,
  'gone-for-good': goneForGood,
  pause: (choices) =>
    onNode(choices, (node) => [
      { type: 'pause', node },
      { type: 'resume', node },
    ]),
  starve: (choices) =>
    onNode(choices, (node) => [
      { type: 'starve', node },
      { type: 'feed', node },
    ]),
  'tcp-port'(choices) {
    const is = choices.pick(['drops', 'rejects', 'accepts-and-closes'] as const);
    return onNode(choices, (node) => [
      { type: 'tcp-port', node, is },
      { type: 'tcp-port', node, is: 'sound' },
    ]);
  },
  'node-loss'(choices) {
    const loss = choices.between(5, 100) / 100;
    return onNode(choices, (node) => [
      { type: 'loss', node, loss },
      { type: 'loss', node, loss: 0 },
    ]);
  },
  slow(choices) {
    const byMs = choices.between(1, 2_000);
    return onNode(choices, (node) => [
      { type: 'slow', node, byMs },
      { type: 'slow', node, byMs: 0 },
    ]);
  },
  'listener-restart'(choices) {
    const [atMs, untilMs] = choices.randomSpan();
    const forMs = untilMs - atMs;
    return [{ atMs, type: 'listener-restart', node: choices.pickNode(), forMs }];
  },
  descriptors: (choices) =>
    onNode(choices, (node) => [
      { type: 'descriptors', node, are: 'short' },
      { type: 'descriptors', node, are: 'enough' },
    ]),
  book(choices) {
    const node = choices.pickNode();
    const [atMs, longMs] = choices.randomSpan();
    // Members that it could not keep contact it again when they next choose it at random.
    const untilMs = Math.max(atMs, Math.min(longMs, choices.untilMs - 60_000));
    // A new member that it cannot keep.
    const name = `late${choices.extraNodes.length}`;
    choices.extraNodes.push({
      name,
      address: choices.newAddress(),
      atMs: choices.between(atMs, untilMs),
    });
    return [
      { atMs, type: 'book', node, is: 'full' },
      { atMs: untilMs, type: 'book', node, is: 'roomy' },
    ];
  },
  drift(choices) {
    const rate = choices.between(90, 110) / 100;
    return onNode(choices, (node) => [
      { type: 'drift', node, rate },
      { type: 'drift', node, rate: 1 },
    ]);
  },
  move(choices) {
    const node = choices.pick(choices.names);
    if (!choices.mayMove(node)) return [];
    return [{ atMs: choices.randomTime(), type: 'move', node, address: choices.newAddress(node) }];
  },
  'wall-jump'(choices) {
    const node = choices.wrongYearNode ?? choices.pickNode();
    return [{ atMs: choices.randomTime(), type: 'wall-jump', node, byMs: skewMs(choices, node) }];
  },
};

/**
 * After all other faults, the machine of the only seed is replaced by one with a clock that is up
 * to a year wrong. It finds no seed and starts a cluster. Joining members tell it the time.
 */
export function firstSeedFails(choices: ScenarioChoices): ScenarioFault[] {
  const node = 'n0';
  const atMs = choices.untilMs + choices.between(20_000, 25_000);
  return [
    { atMs, type: 'crash', node },
    { atMs, type: 'wall-jump', node, byMs: choices.between(-YEAR_MS, YEAR_MS) },
    { atMs: atMs + choices.between(1, 5_000), type: 'restart', node, saved: 'wiped' },
  ];
}

/** A failure and the restart. */
function outage(
  choices: ScenarioChoices,
  begin: Fault & { readonly node: string },
): ScenarioFault[] {
  const [atMs, untilMs] = choices.randomSpan();
  return [
    { atMs, ...begin },
    {
      atMs: Math.min(untilMs, choices.restartDeadline(begin.node, atMs)),
      ...restartOf(choices, begin.node),
    },
  ];
}

/** A restart with or without the saved log, at the same or a new address. */
export function restartOf(
  choices: ScenarioChoices,
  node: string,
): Extract<Fault, { type: 'restart' }> {
  const saved = choices.chance(0.4) ? 'wiped' : 'kept';
  const place =
    choices.mayMove(node) && choices.chance(0.3) ? { address: choices.newAddress(node) } : {};
  return { type: 'restart', node, saved, ...place };
}

/**
 * Restarts a node again and again. If its clock is behind, each instance must raise its generation
 * above the last one, sometimes before all members know that one.
 */
function crashLoop(choices: ScenarioChoices): ScenarioFault[] {
  const node = choices.pickNode();
  const everyMs = choices.between(50, choices.pick([600, 5_000]));
  const timesMax = Math.floor((choices.untilMs - choices.fromMs) / everyMs);
  const times = Math.min(choices.between(2, 10), timesMax);
  const atMs = choices.between(choices.fromMs, choices.untilMs - times * everyMs);
  const saved = choices.chance(0.6) ? 'wiped' : 'kept';
  const restarts = Array.from({ length: times }, (_, i): ScenarioFault => {
    return { atMs: atMs + i * everyMs, type: 'restart', node, saved };
  });
  const byMs = skewMs(choices, node, true);
  return choices.chance(0.7) ? [{ atMs, type: 'wall-jump', node, byMs }, ...restarts] : restarts;
}

/** Some nodes fail at once, as in one rack. */
function rackFails(choices: ScenarioChoices): ScenarioFault[] {
  const { names } = choices;
  const type = choices.chance(0.7) ? 'crash' : 'power-off';
  const [atMs, untilMs] = choices.randomSpan();
  return choices.pickSome(names, choices.between(1, names.length - 1)).flatMap((node) => [
    { atMs, type, node } as const,
    {
      atMs: choices.between(atMs, Math.min(untilMs, choices.restartDeadline(node, atMs))),
      ...restartOf(choices, node),
    },
  ]);
}

/**
 * Restarts most or all nodes at once, and possibly again a moment later, as a bad release does.
 * Mostly without the saved logs and with wrong clocks, which may all be behind.
 */
function massRestart(choices: ScenarioChoices): ScenarioFault[] {
  // Two nodes that start together may accept each other, so neither clock may be years wrong.
  const names = choices.names.filter((name) => name !== choices.wrongYearNode);
  const count = choices.chance(0.3) ? names.length : choices.between(1, names.length);
  const saved = choices.chance(0.75) ? 'wiped' : 'kept';
  const areBehind = choices.chance(0.6);
  const withinMs = choices.pick([1, 100, 1_000]);
  const times = choices.pick([1, 2, 4, 4]);
  const everyMs = choices.between(withinMs, 3_000);
  const atMs = choices.between(choices.fromMs, choices.untilMs - times * everyMs);
  return choices.pickSome(names, count).flatMap((node): ScenarioFault[] => [
    { atMs, type: 'wall-jump', node, byMs: skewMs(choices, node, areBehind) },
    ...Array.from({ length: times }, (_, i): ScenarioFault => {
      return { atMs: atMs + i * everyMs + choices.below(withinMs), type: 'restart', node, saved };
    }),
  ]);
}

/** Random clock error in milliseconds. */
function skewMs(choices: ScenarioChoices, node: string, isBehind = false): number {
  const usualMs = choices.areClocksNear ? SECONDS_MS : choices.pick([SECONDS_MS, HOURS_MS]);
  const mostMs = choices.wrongYearNode === node ? YEAR_MS : usualMs;
  return choices.between(-mostMs, isBehind ? 0 : mostMs);
}

/** Ends a node for good. Another node may take over its address. */
function goneForGood(choices: ScenarioChoices): ScenarioFault[] {
  const node = choices.expendable.pop();
  if (node === undefined) return [];
  const atMs = choices.randomTime();
  const type = choices.pick(['crash', 'power-off'] as const);
  const end: ScenarioFault[] = [{ atMs, type, node }];
  const replacement = choices.pickNode();
  if (!choices.mayMove(replacement) || choices.chance(0.3)) return end;
  // Often before other members have detected the failure.
  const withinMs = choices.chance(0.7) ? 4_000 : choices.untilMs;
  const laterMs = choices.between(atMs, Math.min(choices.untilMs, atMs + withinMs));
  const address = choices.initialAddress(node);
  return [...end, { atMs: laterMs, type: 'restart', node: replacement, address }];
}

function onNode(choices: ScenarioChoices, faults: (node: string) => readonly [Fault, Fault]) {
  const [atMs, untilMs] = choices.randomSpan();
  const [begin, end] = faults(choices.pickNode());
  return [
    { atMs, ...begin },
    { atMs: untilMs, ...end },
  ];
}

const SECONDS_MS = 10_000;
/** Even several such jumps stay below a day, the limit for generations in the future. */
const HOURS_MS = 2 * 3_600_000;
const YEAR_MS = 365 * 24 * 3_600_000;
