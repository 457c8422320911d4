import { expect, test } from 'vitest';
import { CRASH_LOOP, REFUSING } from '../../../features/locks/voters/election.ts';
import type { DnsSource } from './list-sources.ts';
import { measureLockGaps } from '../../../../test/lab/lock-gaps.ts';
import { LOCK_RUN_KINDS, runLockSeed } from './lock-search.ts';
import { LockWorld } from './lock-world.ts';
import { crashAtNewAddresses } from './sequences.ts';

test.each(LOCK_RUN_KINDS)('%s breaks no promise, and grants locks and jobs', (kind) => {
  const { violation, counts } = runLockSeed({ seed: 1, kind });
  expect(violation).toBe(undefined);
  expect(Math.min(counts.foundings + counts.elections, counts.grants, counts.jobs)).toBeGreaterThan(
    0,
  );
});

test('a seed gives the same run, also with its kind and a trace', () => {
  const run = runLockSeed({ seed: 2 });
  expect(runLockSeed({ seed: 2, kind: run.kind, trace: () => {} })).toEqual(run);
});

test('a firewall that rejects blocks the first election, and is named', () => {
  const world = new LockWorld({ seed: 1, source: 'dns' });
  const [first, second] = [world.start(), world.start()];
  world.network.reject([first.machine]);
  world.runUntil(90_000);
  expect([world.violation, world.holder]).toEqual([undefined, undefined]);
  expect(second.locks.voters.election.blockers).toEqual([
    { address: first.machine.host.address, reason: REFUSING },
  ]);
});

test.each([
  ['dns', 1500, 37_000],
  ['dns', 12_000, 37_000],
  ['dns', 30_000, 37_000],
  ['seeds', 5000, 17_000],
  ['table', 3000, 17_000],
  ['table', 9000, 17_000],
] as const)('with %s, a leader that crashes every %i ms costs one wait', (source, lifeMs, ms) => {
  const run = (world: LockWorld): void => {
    const { machine } = world.leader!;
    const crash = (): void => {
      world.kill(machine.process!, 'refuses');
      world.after(1000, () => world.start(machine));
      world.after(1000 + lifeMs, crash);
    };
    crash();
    // Of three seeds, two must crash before there's a wait.
    for (const other of world.live.slice(1)) {
      world.kill(other, 'refuses');
      world.after(1000, () => world.start(other.machine));
    }
  };
  const processes = source === 'seeds' ? 3 : 2;
  expect(measureLockGaps({ source, processes, run }, 1).pauseMs).toBeLessThan(ms);
});

test.each([
  { source: 'dns', processes: 1, loops: 1, lifeMs: 11_000, apartMs: 0 },
  { source: 'table', processes: 2, loops: 2, lifeMs: 5000, apartMs: 4000 },
  { source: 'dns', processes: 2, loops: 3, lifeMs: 20_000, apartMs: 0 },
] as const)(
  '$loops crash loops at new addresses do not depose the leader of $processes healthy processes',
  ({ loops, lifeMs, apartMs, ...cluster }) => {
    const run = (world: LockWorld): void => {
      for (let i = 0; i < loops; i++) {
        world.after(i * apartMs, () => crashAtNewAddresses(world, lifeMs, 500));
      }
    };
    const gaps = measureLockGaps({ ...cluster, run }, 2);
    expect(gaps).toMatchObject({ withoutHolderMs: 0, lostLeases: 0 });
  },
);

test.each(['dns', 'table'] as const)('with %s, a crash loop that blocks is named', (source) => {
  const world = new LockWorld({ seed: 1, source });
  const { election } = world.start().locks.voters;
  const stop = crashAtNewAddresses(world, 5000, 0);
  world.runUntil(10_000);
  expect(election.blockers.map(({ reason }) => reason)).not.toContain(CRASH_LOOP);
  world.runUntil(80_000);
  expect(election.blockers[0]?.reason).toBe(CRASH_LOOP);
  stop();
  world.runUntil(125_000);
  expect(world.holder).toBeDefined();
});

test('of two processes, the one that does not lead votes only after ten minutes', () => {
  const world = new LockWorld({ seed: 1, source: 'dns' });
  const votersAt = (atMs: number): number => {
    world.runUntil(atMs);
    return world.leader!.locks.node.record.voters.length;
  };
  world.start();
  world.start();
  expect(votersAt(40_000)).toBe(1);
  const third = world.start();
  expect(votersAt(42_000)).toBe(3);
  world.terminate(third, 'vanishes');
  expect([votersAt(43_000), votersAt(590_000), votersAt(610_000)]).toEqual([1, 1, 2]);
});

test('the row of a crashed leader blocks only until it expires', () => {
  const run = (world: LockWorld): void => world.kill(world.leader!, 'refuses');
  for (let seed = 1; seed <= 5; seed++) {
    const { pauseMs } = measureLockGaps({ source: 'table', processes: 2, run }, seed);
    expect(pauseMs).toBeLessThan(33_000);
  }
});

test('an election ends although a round trip takes most of a tick', () => {
  const world = new LockWorld({ seed: 1, source: 'one-machine' });
  for (let i = 0; i < 3; i++) world.start();
  world.runUntil(15_000);
  world.simulation.apply({ type: 'latency', latency: { type: 'constant', ms: 170 } });
  world.kill(world.leader!, 'refuses');
  world.runUntil(20_000);
  expect(world.leader).toBeDefined();
});

test('a node founds although the lowest one has a stale list', () => {
  const world = new LockWorld({ seed: 1, source: 'dns' });
  const processes = [world.start(), world.start(), world.start()];
  const { book } = world.simulation;
  const [lowest] = processes.sort((a, b) =>
    book.nodeIdOf(a.peer) < book.nodeIdOf(b.peer) ? -1 : 1,
  );
  (world.source as DnsSource).lagsMs.set(lowest!, Infinity);
  world.runUntil(35_000);
  expect(world.holder).toBeDefined();
});

test('the lease of a dead holder is not counted anew by each leader', () => {
  const run = (world: LockWorld): void => {
    world.kill(world.holder!, 'vanishes');
    world.after(5000, () => world.kill(world.leader!, 'vanishes'));
  };
  const gaps = measureLockGaps({ processes: 5, isHeldByLeader: false, run }, 1);
  // The lease and one election.
  expect(gaps.withoutHolderMs).toBeGreaterThan(10_000);
  expect(gaps.withoutHolderMs).toBeLessThan(14_000);
  expect(gaps.jobsSkipped).toBe(0);
});

test.each([1, 2, 3, 4])('a clock jump leaves a holder its time to stop, seed %i', (seed) => {
  const world = new LockWorld({ seed, source: 'one-machine' });
  world.stopMs = 900;
  world.start();
  world.runFor(1000);
  world.startSome(2);
  world.runFor(1000);
  world.placeHolder(false);
  const holder = world.holder!;
  world.kill(world.leader!, 'refuses');
  world.runFor(3000);
  world.stepClock(holder, 3_600_000, 60_000);
  world.runFor(5000);
  expect([world.violation, world.lostLeases, world.counts.foundings]).toEqual([undefined, 1, 2]);
});
