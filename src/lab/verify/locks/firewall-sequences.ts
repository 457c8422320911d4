/** Sequences in which a firewall refuses connections for processes that are still running. */
import type { SeedsSource } from './list-sources.ts';
import type { LockProcess } from './lock-process.ts';
import type { LockWorld } from './lock-world.ts';

/** A firewall rejects the connections between two sides, which both reach the table. */
export function rejectingFirewall(world: LockWorld): void {
  const { choices, network } = world;
  const processes = world.startSome(choices.between(2, 5));
  world.runUntil(choices.below(30_000));
  const side = choices.pickSome(processes, choices.between(1, processes.length - 1));
  network.reject(side.map(({ machine }) => machine));
  world.runFor(40_000);
}

/** A firewall hides a leader that has no other voters yet. Most seeds still answer each other. */
export function rejectedFounder(world: LockWorld): void {
  startSeeds(world);
  world.onMoment = ({ machine }) => {
    world.onMoment = undefined;
    world.network.reject([machine]);
  };
  world.runFor(60_000);
}

/** All seeds but one leave, and return while a firewall hides the one that has kept the locks. */
export function rejectedAfterReturn(world: LockWorld): void {
  const [last, ...others] = startSeeds(world);
  world.runUntil(30_000);
  for (const process of others) {
    world.terminate(process, 'refuses');
    world.runFor(6000);
  }
  world.network.reject([last!.machine]);
  for (const { machine } of others) world.start(machine);
  world.runFor(40_000);
}

function startSeeds(world: LockWorld): LockProcess[] {
  return world.startSome((world.source as SeedsSource).seeds.length);
}
