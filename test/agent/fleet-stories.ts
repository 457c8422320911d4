/** Tells a random story of a supervised fleet. The mix of episodes is invented, not observed. */
import type { Slot, SupervisedFleet } from './supervised-fleet.ts';

/**
 * Yields 1 and 20 minutes after most episodes, and 3 hours after the last. `isKnowable` turns false
 * once no observer could know the truth.
 */
export function* story(fleet: SupervisedFleet): Generator<{ readonly isKnowable: boolean }> {
  let isKnowable = true;
  for (let count = 2 + fleet.random.below(6); count > 0; count--) {
    const episode = fleet.pick(EPISODES);
    const hidesFailure = fleet
      .down()
      .some(({ role }) => role === 'web' || fleet.tagStyle === 'none');
    if (episode === retire || (episode === scaleUp && hidesFailure)) isKnowable = false;
    episode(fleet);
    fleet.wait(1);
    yield { isKnowable };
    if (fleet.chance(0.25)) {
      fleet.wait(2);
      continue;
    }
    fleet.wait(19);
    yield { isKnowable };
    fleet.wait(fleet.pick([1, 30, 120]));
  }
  fleet.wait(180);
  yield { isKnowable };
}

type Episode = (fleet: SupervisedFleet) => void;

/** Each is listed as often as its weight says. */
const EPISODES = (
  [
    [40, restart],
    [20, spotChurn],
    [20, stuck],
    [10, lostDatabase],
    [15, lostZone],
    [10, split],
    [25, repair],
    [20, (fleet) => deploy(fleet, 'start-first', batchOf(fleet), fleet.pick([0.1, 0.5, 2]))],
    [20, (fleet) => deploy(fleet, 'stop-first', batchOf(fleet), fleet.pick([0.05, 0.5]))],
    [5, (fleet) => deploy(fleet, 'start-first', Infinity, fleet.pick([2, 5, 30]))],
    [15, rollback],
    [20, script],
    [20, scaleUp],
    [20, scaleDown],
    [7, retire],
  ] satisfies [number, Episode][]
).flatMap(([length, episode]) => Array.from({ length }, (): Episode => episode));

function restart(fleet: SupervisedFleet): void {
  for (const slot of fleet.sample(fleet.up(), 1)) {
    fleet.crash(slot);
    fleet.wait(fleet.pick([0.03, 0.2, 2]));
    fleet.start(slot);
  }
}

function spotChurn(fleet: SupervisedFleet): void {
  for (let rounds = fleet.pick([1, 3, 8]); rounds > 0; rounds--) {
    const slots = fleet.sample(fleet.up('web'), fleet.pick([1, 2, 3]));
    for (const slot of slots) fleet.crash(slot, 'silence');
    fleet.wait(2);
    startElsewhere(fleet, slots, fleet.zones);
    if (rounds > 1) fleet.wait(25);
  }
}

function stuck(fleet: SupervisedFleet): void {
  const count = fleet.pick([1, 1, 2, Math.ceil(fleet.slots.length / 2)]);
  for (const slot of fleet.sample(fleet.up(), count)) fleet.crash(slot);
}

function lostDatabase(fleet: SupervisedFleet): void {
  for (const slot of fleet.up('db')) fleet.crash(slot);
}

function lostZone(fleet: SupervisedFleet): void {
  if (fleet.zones.length === 1) return;
  const slots = fleet.up().filter(({ zone }) => zone === fleet.zones.at(-1));
  for (const slot of slots) fleet.crash(slot, 'silence');
  if (fleet.chance(0.5)) return;
  fleet.wait(5);
  startElsewhere(fleet, slots, fleet.zones.slice(0, -1));
}

function split(fleet: SupervisedFleet): void {
  const count = Math.ceil(fleet.slots.length * fleet.pick([0.3, 0.6]));
  for (const slot of fleet.sample(fleet.up(), count)) {
    slot.cutOff = slot.process;
    fleet.crash(slot, 'silence');
  }
}

function repair(fleet: SupervisedFleet): void {
  for (const slot of fleet.down()) {
    if (slot.cutOff) {
      fleet.reconnect([slot.cutOff]);
      [slot.process, slot.cutOff] = [slot.cutOff, undefined];
    } else {
      if (fleet.chance(0.5)) fleet.move(slot);
      fleet.start(slot);
    }
  }
}

/** Sometimes another process crashes in the middle, and its supervisor usually restarts it. */
function deploy(
  fleet: SupervisedFleet,
  order: 'start-first' | 'stop-first',
  batchSize: number,
  minutes: number,
): void {
  fleet.release++;
  const slots = fleet.up('web');
  const crashAt = fleet.chance(0.15) ? Math.floor(fleet.random.float() * slots.length) : -1;
  for (let i = 0; i < slots.length; i += batchSize) {
    const batch = slots.slice(i, i + batchSize).filter(({ process }) => process);
    const old = batch.map(({ process }) => process!);
    const steps = [() => fleet.leave(old), () => batch.forEach((slot) => fleet.start(slot))];
    if (order === 'start-first' && fleet.names !== 'stable') steps.reverse();
    steps[0]!();
    fleet.wait(minutes);
    const others = fleet.up('web').filter((slot) => !batch.includes(slot));
    for (const victim of fleet.sample(others, Number(crashAt >= i && crashAt < i + batchSize))) {
      fleet.crash(victim);
      fleet.wait(0.05);
      if (fleet.chance(0.7)) fleet.start(victim);
    }
    steps[1]!();
    fleet.wait(0.05);
  }
}

/** A bad release crashes, either in place of the old processes or beside them. */
function rollback(fleet: SupervisedFleet): void {
  const isSurge = fleet.names !== 'stable' && fleet.chance(0.5);
  const slots = fleet.sample(fleet.up('web'), batchOf(fleet));
  if (!isSurge) fleet.leave(slots.map(({ process }) => process!));
  for (let crashes = fleet.pick([1, 3]); crashes > 0; crashes--) {
    fleet.wait(0.1);
    const bad = slots.map((slot) => fleet.spawn(slot, fleet.release + 100));
    fleet.wait(0.5);
    fleet.fail(bad);
  }
  fleet.wait(1);
  if (!isSurge) for (const slot of slots) fleet.start(slot);
}

function script(fleet: SupervisedFleet): void {
  const process = fleet.spawnScript(fleet.pick(['web', 'job']));
  fleet.wait(fleet.pick([0.03, 0.5, 3]));
  fleet[fleet.chance(0.8) ? 'leave' : 'fail']([process]);
}

function scaleUp(fleet: SupervisedFleet): void {
  for (let count = stepOf(fleet); count > 0; count--) fleet.start(fleet.add('web'));
}

function scaleDown(fleet: SupervisedFleet): void {
  for (const slot of fleet.sample(fleet.up('web'), stepOf(fleet))) {
    fleet.leave([slot.process!]);
    fleet.drop(slot);
  }
}

/** The operator gives up the dead members, or switches a machine off, and doesn't evict. */
function retire(fleet: SupervisedFleet): void {
  if (fleet.down().length === 0)
    for (const slot of fleet.sample(fleet.up('web'), 1)) fleet.crash(slot, 'silence');
  for (const slot of fleet.down()) fleet.drop(slot);
}

function startElsewhere(fleet: SupervisedFleet, slots: Slot[], zones: readonly string[]): void {
  for (const slot of slots) {
    fleet.move(slot, zones);
    fleet.start(slot);
  }
}

function batchOf(fleet: SupervisedFleet): number {
  return fleet.pick([1, Math.ceil(fleet.roles['web']! / 4)]);
}

function stepOf(fleet: SupervisedFleet): number {
  return Math.max(1, Math.round(fleet.up('web').length * fleet.pick([0.1, 0.25, 0.5])));
}
