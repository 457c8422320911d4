/**
 * Sequences in which processes that stand by must take over from the candidates or the voters.
 * Their faults last, so they check recovery themselves.
 */
import { hasSeat } from '../../../features/locks/contract/voter-record.ts';
import type { DnsSource } from './list-sources.ts';
import type { LockProcess } from './lock-process.ts';
import type { LockWorld } from './lock-world.ts';
import type { Sequence } from './sequences.ts';

/** Where a crashed process stays listed, all share an IP address, so that its refusals count. */
export const CANDIDATE_SEQUENCES = {
  'candidates-crash': { source: 'dns', sharesIp: true, run: candidatesCrash },
  'candidates-blind': { source: 'dns', sharesIp: true, run: candidatesBlind },
  'candidates-cut': { source: 'dns', sharesIp: true, run: candidatesCut },
  'candidates-unlisted': { source: 'seeds', sharesIp: true, run: candidatesUnlisted },
  'voters-outpolled': { source: 'dns', run: votersOutpolled },
  'voters-dwindle': { source: 'dns', run: votersDwindle },
} as const satisfies Record<string, Sequence>;

/** The candidates crash. Their addresses refuse, which their successors must watch for a wait. */
function candidatesCrash(world: LockWorld): void {
  const { candidates } = startFleet(world);
  for (const process of candidates) world.kill(process, 'refuses');
  expectLeader(world, WAIT_MS + TAKEOVER_MS);
}

/** The candidates' lookups fail, and another process crashes. */
function candidatesBlind(world: LockWorld): void {
  const { candidates, others } = startFleet(world);
  const { lagsMs } = world.source as DnsSource;
  for (const process of candidates) lagsMs.set(process, Infinity);
  world.kill(others[0]!, 'refuses');
  expectLeader(world, WAIT_MS + TAKEOVER_MS);
  for (const process of candidates) lagsMs.set(process, 0);
}

/** One process can't reach the candidates, but all others can. Sometimes a process crashes, too. */
function candidatesCut(world: LockWorld): void {
  const { candidates, others } = startFleet(world);
  const machines = candidates.map(({ machine }) => machine);
  world.network.cutOneWay([others[0]!.machine], machines);
  const hasCrash = world.choices.chance(0.5);
  if (hasCrash) world.kill(others[1]!, 'refuses');
  // At worst, a single process steps in at its next background poll.
  expectLeader(world, (hasCrash ? 3 : 1) * WAIT_MS + 1500 * world.live.length);
}

/** Members that aren't seeds have polled for longer than the seeds, one of which stays down. */
function candidatesUnlisted(world: LockWorld): void {
  for (const machine of world.machines.slice(3, world.choices.between(10, 21)))
    world.start(machine);
  world.runFor(20_000);
  world.startSome(2);
  expectLeader(world, SEEDS_WAIT_MS + TAKEOVER_MS);
}

/** Other processes have polled more often than the voters, and are polling when the leader dies. */
function votersOutpolled(world: LockWorld): void {
  const { network } = world;
  startFleet(world);
  world.runUntil(45_000);
  const late = [0, 1, 2].map(() => startListed(world).machine);
  network.isolate(late, 60_000);
  network.cut(late, [world.leader!.machine]);
  world.runFor(65_000);
  world.kill(world.leader!, 'vanishes');
  expectLeader(world, TAKEOVER_MS);
}

/** Voters lose power in pairs, so spares that sync less often must replace them in time. */
function votersDwindle(world: LockWorld): void {
  startFleet(world);
  world.runUntil(60_000);
  for (let i = 0; i < 2 && world.leader !== undefined; i++) {
    const { leader } = world;
    const { record } = leader.locks.node;
    const others = world.live.filter((process) => process !== leader);
    const voters = others.filter(({ locks }) => hasSeat(record, locks.node.seat));
    for (const voter of voters.slice(0, 2)) world.kill(voter, 'loses-power');
    world.runFor(TAKEOVER_MS);
  }
  expectLeader(world, TAKEOVER_MS);
}

/** Starts 9 to 17 processes. The first three have a head start, which makes them the candidates. */
function startFleet(world: LockWorld): { candidates: LockProcess[]; others: LockProcess[] } {
  const { choices } = world;
  const start = (length: number) => Array.from({ length }, () => startListed(world));
  world.hasMembers = choices.chance(0.5);
  const candidates = start(3);
  world.runFor(5000);
  const others = start(choices.between(6, 14));
  world.runFor(choices.between(1000, 20_000));
  return { candidates, others };
}

function startListed(world: LockWorld): LockProcess {
  const process = world.start();
  (world.source as DnsSource).lagsMs.set(process, 0);
  return process;
}

function expectLeader(world: LockWorld, withinMs: number): void {
  if (world.simulation.runUntil(() => world.leader !== undefined, withinMs)) return;
  const text = `no leader was elected within ${withinMs / 1000} s`;
  world.log?.(`VIOLATION: ${text}`);
  world.violation ??= { checker: 'recovery', atMs: world.elapsedMs, node: '', text };
}

/** The wait before a first election, with DNS and with static seeds. */
const WAIT_MS = 32_000;
const SEEDS_WAIT_MS = 12_000;
/** Covers 2 s of silence, a few polls and clock drift. */
const TAKEOVER_MS = 5000;
