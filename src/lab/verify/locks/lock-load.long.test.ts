/** The messages and connections that each process needs for locks, as the cluster grows. */
import { expect, test } from 'vitest';
import { GROWING } from '../../../features/locks/voters/election.ts';
import type { DnsSource } from './list-sources.ts';
import { LockWorld } from './lock-world.ts';

/** Starts processes that are all members, and whose DNS answers lag by `lagMs`. */
function startFleet(size: number, lagMs = 0): LockWorld {
  const world = new LockWorld({ seed: 2, source: 'dns', machines: size + 8 });
  world.hasMembers = true;
  for (const process of world.startSome(size)) {
    (world.source as DnsSource).lagsMs.set(process, lagMs);
  }
  return world;
}

/** Runs the world, and returns the messages per process and second. */
function rateOver(world: LockWorld, ms: number): number {
  const { counters } = world.simulation;
  const before = counters.packets + counters.streamMessages;
  world.runFor(ms);
  return (counters.packets + counters.streamMessages - before) / world.live.length / (ms / 1000);
}

test.each([0, 20_000])('polls per process do not grow, with DNS %i ms behind', (lagMs) => {
  const [small, ...large] = [4, 16, 64].map((size) => {
    const world = startFleet(size, lagMs);
    world.runUntil(5000);
    const rate = rateOver(world, 25_000);
    expect(world.leader).toBeUndefined();
    world.runUntil(34_000);
    expect(world.holder).toBeDefined();
    return rate;
  });
  expect(Math.max(...large)).toBeLessThan(14);
  if (lagMs === 0) expect(Math.max(...large)).toBeLessThan(1.5 * small!);
});

test('a process finds the leader without opening a connection', () => {
  const world = startFleet(32);
  world.runUntil(40_000);
  const { dials } = world.simulation.counters;
  const late = world.start();
  world.runFor(100);
  expect(late.locks.state).toBe('ready');
  expect(world.simulation.counters.dials).toBe(dials);
});

test('a spare that waits for a lock syncs less often, and still replaces a voter', () => {
  const world = startFleet(16);
  world.runUntil(50_000);
  const { node } = world.leader!.locks;
  const isVoter = ({ nodeId }: { nodeId: string }): boolean =>
    node.record.voters.some((voter) => voter.nodeId === nodeId);
  const syncs = world.live.map(() => 0);
  world.simulation.observeMessages({
    handleSend(message, _bytes, from) {
      if ((message as { type: string }).type === 'lock-sync') syncs[from]!++;
    },
    handleReceipt: () => {},
  });
  world.runFor(20_000);
  const spares = syncs.filter((_, i) => !isVoter(world.live[i]!));
  expect(spares).toHaveLength(11);
  expect(Math.min(...spares)).toBeGreaterThan(10);
  expect(Math.max(...spares)).toBeLessThan(16);
  const follower = world.live.find((process) => isVoter(process) && process !== world.leader)!;
  world.kill(follower, 'vanishes');
  world.runFor(3500);
  expect(world.live.filter(isVoter)).toHaveLength(5);
});

test('a gradual start is not mistaken for a crash loop', () => {
  const world = startFleet(1);
  const reasons = new Set<string | undefined>();
  for (let i = 0; i < 8; i++) {
    world.runFor(20_000);
    if (i >= 3) reasons.add(world.live[0]!.locks.voters.election.blockers[0]?.reason);
    (world.source as DnsSource).lagsMs.set(world.start(), 0);
  }
  expect([...reasons]).toEqual([GROWING]);
  world.runFor(34_000);
  expect(world.holder).toBeDefined();
});
