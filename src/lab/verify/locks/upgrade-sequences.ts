/** Sequences of faults in mixed clusters that random ones reach too rarely. */
import type { TableSource } from './list-sources.ts';
import type { LockProcess, Release } from './lock-process.ts';
import type { LockWorld } from './lock-world.ts';
import { loseReferee } from './referee-sequences.ts';
import type { Sequence } from './sequences.ts';

export const UPGRADE_SEQUENCES = {
  'outdated-record': { source: 'one-machine', run: outdatedRecord },
  'last-old-vanishes': { source: 'table', run: lastOldVanishes },
  'founder-beside-referee': { source: 'table', run: founderBesideReferee },
  'unlisted-holder': { source: 'table', run: unlistedHolder },
  'unseen-rollback': { source: 'table', run: unseenRollback },
  'mixed-record': { source: 'table', run: mixedRecord },
  'late-heir': { source: 'dns', run: lateHeir },
  'silent-old-caller': { source: 'one-machine', run: silentOldCaller },
  'unheard-old-holder': { source: 'dns', run: unheardOldHolder },
  'old-voters': { source: 'dns', run: (world) => oldVoters(world, 'voters') },
  'old-voters-referee': { source: 'dns', run: (world) => oldVoters(world, 'referee') },
} as const satisfies Record<string, Sequence>;

/** After a rollback, a process with the referee joins one without it. Both are replaced. */
function outdatedRecord(world: LockWorld): void {
  const first = world.startAs('referee');
  world.runFor(2000);
  world.terminate(first, 'refuses');
  world.runFor(2000);
  const old = world.startAs('old');
  world.runFor(2000);
  const next = world.startAs('referee');
  world.runFor(2000);
  const applyAgain = applyForJob(world, old);
  for (const process of [old, next]) world.kill(process, 'refuses');
  world.runFor(100);
  world.startSome(2).forEach(applyAgain);
  world.runFor(15_000);
}

/** The only voter lacks the referee, and vanishes. Its row expires while the referee is down. */
function lastOldVanishes(world: LockWorld): void {
  const old = world.startAs('old');
  world.runUntil(15_000);
  const next = world.startAs('referee');
  world.runFor(world.choices.between(1000, 5000));
  world.kill(old, 'vanishes');
  loseReferee(world, next, 40_000);
  world.runFor(40_000);
}

/**
 * A leader of the referee dies, and a process without the referee starts. The last process with the
 * referee cannot reach it for longer than a founding waits. Whoever leads next is cut off.
 */
function founderBesideReferee(world: LockWorld): void {
  const leader = world.startAs('referee');
  world.runUntil(15_000);
  const other = world.start();
  world.runFor(1000);
  const forMs = world.choices.between(20_000, 30_000);
  loseReferee(world, other, forMs);
  world.kill(leader, 'refuses');
  const old = world.startAs('old');
  world.onMoment = () => world.network.cut([old.machine], [other.machine]);
  world.runFor(forMs + 15_000);
}

/** A holder with the referee loses the table, and a process without the referee, which founds. */
function unlistedHolder(world: LockWorld): void {
  const { outages } = world.source as TableSource;
  const holder = world.startAs('referee');
  world.runUntil(15_000);
  for (const process of [holder, world.startAs('old')]) {
    world.programOf(process).hold('import', 70_000);
    world.runFor(world.choices.between(2000, 4000));
  }
  world.network.isolate([holder.machine]);
  outages.add([holder.machine]);
  if (world.choices.chance(0.5)) loseReferee(world, holder, 40_000);
  world.runFor(40_000);
  outages.clear();
}

/** A rollback ends the last process with the referee. The next one starts after all others. */
function mixedRecord(world: LockWorld): void {
  const first = world.startAs('referee');
  world.runFor(12_000);
  const old = world.startAs('old');
  world.runFor(5000);
  world.terminate(first, 'refuses');
  world.runFor(20_000);
  const applyAgain = applyForJob(world, old);
  world.terminate(old, 'refuses');
  world.runFor(3000);
  applyAgain(world.startAs('referee'));
  world.runFor(15_000);
}

/** The record tells of no rollback. The next process sees the old one only in the table. */
function unseenRollback(world: LockWorld): void {
  const first = world.startAs('referee');
  world.runFor(12_000);
  world.terminate(first, 'refuses');
  const old = world.startAs('old');
  world.runFor(20_000);
  const applyAgain = applyForJob(world, old);
  world.network.isolate([old.machine]);
  const next = world.startAs('referee');
  world.runFor(1000);
  world.terminate(old, 'refuses');
  applyAgain(next);
  world.runFor(15_000);
}

/**
 * After a rollback, the winner of the last vote reaches the referee only after more than a lease.
 * It finds a record that looks sound, but lacks the jobs of the voters.
 */
function lateHeir(world: LockWorld): void {
  const first = world.startAs('referee');
  world.runUntil(35_000);
  world.terminate(first, 'vanishes');
  const old = world.startAs('old');
  world.runUntil(75_000);
  const applyAgain = applyForJob(world, old);
  const heir = world.startAs('referee');
  loseReferee(world, heir, world.choices.between(16_000, 20_000));
  world.runFor(3000);
  world.terminate(old, 'vanishes');
  world.runFor(12_000);
  applyAgain(heir);
  world.runFor(20_000);
}

/** An old process misses its grant, and is cut off until the next process holds the lock. */
function silentOldCaller(world: LockWorld): void {
  const leader = world.startAs('referee');
  world.runFor(1000);
  const old = world.startAs('old');
  world.runFor(2000);
  const next = world.startAs('referee');
  for (const process of [leader, old, next]) {
    world.programOf(process).hold('report');
    world.runFor(1000);
  }
  world.network.isolate([old.machine], world.choices.between(11_000, 14_000));
  world.programOf(leader).release('report');
  world.runFor(20_000);
}

/** A new leader has an old holder beside it, and loses the referee and all other processes. */
function unheardOldHolder(world: LockWorld): void {
  const leader = world.startAs('referee');
  world.runUntil(35_000);
  const [old, rival] = [world.startAs('old'), world.startAs('referee')];
  for (const process of [old, rival]) {
    world.runFor(world.choices.between(2000, 3000));
    world.programOf(process).hold('report');
  }
  world.network.isolate([leader.machine, old.machine]);
  loseReferee(world, leader, 20_000);
  world.runFor(20_000);
}

/**
 * An old leader dies, and an old holder is cut off. If a new process wins the vote, it grants a
 * lock, and is cut off from the old voters.
 */
function oldVoters(world: LockWorld, release: Release): void {
  const { choices, network } = world;
  const leader = world.startAs('old');
  world.runUntil(35_000);
  world.startSome(3);
  world.startAs(release);
  world.runUntil(50_000);
  const holder = world.startAs('old');
  world.runFor(2000);
  for (const process of world.live.toReversed()) {
    world.programOf(process).hold('report');
    world.runFor(100);
  }
  network.isolate([holder.machine]);
  world.kill(leader, 'vanishes');
  world.simulation.runUntil(() => world.leader !== undefined, 10_000);
  const { leader: next = holder } = world;
  world.programOf(next).hold('import', 25_000);
  world.runFor(choices.pick([100, 1500, 12_000]));
  network.isolate([next.machine]);
  for (const process of world.live) if (process !== next) world.programOf(process).hold('import');
  world.runFor(20_000);
}

/** Lets a process apply for a job. Returns a function with which others apply for the same. */
function applyForJob(world: LockWorld, first: LockProcess): (process: LockProcess) => void {
  const dueMs = Math.floor(first.wallMs);
  const apply = (process: LockProcess): void => world.programOf(process).applyForJob('mail', dueMs);
  apply(first);
  world.runFor(1000);
  return apply;
}
