/** Sequences of faults around a referee that random ones reach too rarely. */
import { ABORT_MARGIN_MS } from '../../../features/locks/contract/limits.ts';
import type { LockProcess } from './lock-process.ts';
import { SINGLETON } from './lock-program.ts';
import type { LockWorld } from './lock-world.ts';
import type { Sequence } from './sequences.ts';

export const REFEREE_SEQUENCES = {
  'deposed-leader': { source: 'none', release: 'referee', run: deposedLeader },
  'deposed-heir': { source: 'none', release: 'referee', run: deposedHeir },
  'long-lease': { source: 'none', release: 'referee', run: longLease },
  'late-renewal': { source: 'none', release: 'referee', run: lateRenewal },
  'expired-grant': { source: 'none', release: 'referee', run: expiredGrant },
  'deleted-record': { source: 'none', release: 'referee', run: deletedRecord },
  'long-outage': { source: 'none', release: 'referee', run: longOutage },
  'job-batch': { source: 'none', release: 'referee', run: jobBatch },
  'many-tokens': { source: 'one-machine', release: 'referee', run: manyTokens },
} as const satisfies Record<string, Sequence>;

/**
 * A leader loses the referee, and a rival takes the record. A holder moves to the rival, while the
 * old leader waits for the same lock, and asks for a new one.
 */
function deposedLeader(world: LockWorld): void {
  const [leader, holder, rival] = startThree(world);
  world.network.cut([leader.machine], [rival.machine]);
  world.runFor(world.choices.between(1000, 2000));
  world.programOf(leader).touch('report', () => {});
  world.runFor(100);
  for (const process of [holder, leader]) {
    world.programOf(process).hold('report', 2500);
    world.runFor(100);
  }
  loseReferee(world, leader, 20_000);
  world.runFor(world.choices.between(4000, 6000));
  for (const process of [rival, leader]) world.programOf(process).hold('import');
  world.runFor(20_000);
}

/** A new leader never hears a holder, and loses the referee. That holder takes the record. */
function deposedHeir(world: LockWorld): void {
  const [leader, holder, heir] = startThree(world);
  world.programOf(holder).hold('report');
  world.runFor(world.choices.between(1000, 2000));
  world.programOf(heir).hold('report');
  world.network.cut([holder.machine], [heir.machine]);
  world.kill(leader, 'vanishes');
  world.onMoment = (next) => {
    world.onMoment = undefined;
    // So many names give it a claim on all, under which it can grant without a write.
    world.after(0, () => {
      for (let i = 0; i < 10; i++) world.programOf(next).touch(`file ${i}`, () => {});
    });
    world.after(world.choices.between(500, 1500), () => loseReferee(world, next, 15_000));
  };
  world.runFor(25_000);
}

/** A leader with a long lease is cut off from everything, and stops at the last moment. */
function longLease(world: LockWorld): void {
  const [leader, waiter] = startThree(world);
  world.stopMs = ABORT_MARGIN_MS;
  for (const process of [leader, waiter]) {
    world.programOf(process).hold('import', 148_000);
    world.runFor(1000);
  }
  world.network.isolate([leader.machine]);
  loseReferee(world, leader, 160_000);
  world.runFor(160_000);
}

/** A request arrives after its lease has ended. The holder is paused until the reply is there. */
function lateRenewal(world: LockWorld): void {
  const [leader, holder, waiter] = startThree(world);
  for (const process of [holder, waiter]) {
    world.programOf(process).hold('report', 6000);
    world.runFor(500);
  }
  world.network.cutOneWay([holder.machine], [leader.machine], 3600);
  world.runFor(3600);
  world.slow(holder, 3000);
  world.runFor(700);
  world.slow(holder, 0);
  world.pause(holder, world.choices.between(3000, 3600));
  world.runFor(10_000);
}

/** A grant arrives after its lease has ended, and the next process holds the lock. */
function expiredGrant(world: LockWorld): void {
  const [leader, first, second] = startThree(world);
  for (const process of [leader, first, second]) {
    world.programOf(process).hold('report', 3000);
    world.runFor(500);
  }
  const forMs = world.choices.between(4000, 8000);
  world.network.isolate([first.machine], forMs);
  world.programOf(leader).release('report');
  world.runFor(forMs + 3000);
}

/** The record is deleted just after a new leader has granted and died. Its clock may be ahead. */
function deletedRecord(world: LockWorld): void {
  const [leader, ...others] = startThree(world);
  world.network.isolate([others[0].machine]);
  world.kill(leader, 'vanishes');
  world.onMoment = (next) => {
    world.onMoment = undefined;
    world.after(0, () => world.programOf(next).touch('report', () => {}));
    world.after(20, () => {
      for (const process of others) world.kill(process, 'vanishes');
      world.deleteRecord();
      world.programOf(world.start()).touch('report', () => {});
    });
  };
  world.runFor(20_000);
}

/**
 * A leader grants thousands of locks between two writes, and dies. The next term is only one more,
 * because a clock that was ahead has raised the terms above the time.
 */
function manyTokens(world: LockWorld): void {
  const [first] = startThree(world);
  world.stepClock(first, 3_600_000, 5000);
  world.kill(first, 'refuses');
  world.runFor(6000);
  const { leader = world.live[0]! } = world;
  const program = world.programOf(leader);
  const grant = (left: number): void => {
    if (left === 0) world.kill(leader, 'refuses');
    else program.touch('report', () => world.after(0, () => grant(left - 1)));
  };
  program.release(SINGLETON);
  grant(2500);
  world.runFor(1000);
  for (const process of world.live) world.programOf(process).touch('report', () => {});
  world.runFor(5000);
}

/** All processes are healthy, and a function goes on while the referee is down for long. */
function longOutage(world: LockWorld): void {
  world.hasMembers = true;
  const processes = startThree(world);
  const holder = world.programOf(world.choices.pick(processes));
  holder.holdBlindly('import');
  world.runFor(1000);
  const endMs = world.elapsedMs + world.choices.between(10_000, 120_000);
  for (const process of processes) {
    world.programOf(process).touch('import', () => {});
    loseReferee(world, process, endMs - world.elapsedMs + world.choices.below(3000));
    // The others may still read the leader's last write, whose claims then age for them.
    world.runFor(world.choices.below(4000));
  }
  world.runUntil(endMs + 25_000);
  holder.release('import');
}

/** More jobs share a due time than a ledger names, and each leader leaves after some of them. */
function jobBatch(world: LockWorld): void {
  const dueMs = Math.floor(startThree(world)[0].wallMs);
  for (let round = 0; round < 3; round++) {
    const program = world.programOf(world.start());
    for (let i = world.choices.between(130, 400); i > 0; i--)
      program.applyForJob(`invoice/${i}`, dueMs);
    world.runFor(world.choices.between(2000, 8000));
    if (world.leader) world.terminate(world.leader, 'vanishes');
    world.runFor(3000);
  }
}

/** The first of them leads, and the wait for the missing record is over. */
function startThree(world: LockWorld): [LockProcess, LockProcess, LockProcess] {
  const leader = world.start();
  world.runUntil(11_000);
  const processes = [leader, world.start(), world.start()] as const;
  world.runFor(world.choices.between(2000, 3000));
  return [...processes];
}

export function loseReferee(world: LockWorld, { machine, name }: LockProcess, forMs: number): void {
  const outage = [machine];
  world.log?.(`${name} cannot reach the referee for ${forMs} ms`);
  world.referee.outages.add(outage);
  world.after(forMs, () => world.referee.outages.delete(outage));
}
