/** The phases that a fleet goes through. Real and simulated fleets run this same script. */
import { availableParallelism } from 'node:os';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import type { Work } from '../../src/sim/cpu/cpu-model.ts';
import { LONE_MEMBER, sideOf, type Views } from './views.ts';

export interface Fleet {
  readonly size: number;
  readonly views: Views;
  readonly nowMs: number;
  costs(): Costs;
  sleep(ms: number): Promise<void>;
  /** Starts the processes and member 0, outside all phases. Missing if `start` does that. */
  boot?(): Promise<void>;
  /** Starts the members, with member 0 as their seed. */
  start(): Promise<void>;
  partition(): Promise<void>;
  heal(): Promise<void>;
  /** Gives every member version 1 of its tag. Missing if members have no tags. */
  changeTags?(): void;
  /** Makes every member offer a service, which counts as version 2. */
  offerServices?(): void;
  /** Missing if members share their processes. */
  readonly agents?: Agents;
  /** Missing unless member 0 has a host to itself. */
  seedCosts?(): SeedCosts;
}

/** Totals over all members so far. */
export interface Costs {
  readonly cpuMs: number;
  /** CPU time of the whole machine, including the benchmark itself and any other work. */
  readonly busyMs: number;
  /** Includes all headers. */
  readonly bytes: number;
  /** UDP only. */
  readonly packets: number;
  readonly rssBytes: number;
  readonly privateBytes: number;
  /** Only the simulator's CPU model counts it. */
  readonly work?: WorkCounts;
}

export type WorkCounts = Readonly<Record<Work, number>>;

export interface SeedCosts {
  /** Sent, including all headers. */
  readonly bytes: number;
  /** Peak RSS since the start. */
  readonly peakBytes: number;
}

export interface Agents {
  /** Subscribes all members to the events. */
  listen(): Promise<void>;
  /** Publishes at member 0. Resolves with the time of publication. */
  publish(event: string): Promise<number>;
  crash(member: number): void;
  freeze(member: number): void;
  /** The machine of `LONE_MEMBER` stops sending and answering, without closing any connection. */
  loseMachine(): Promise<void>;
}

export interface Schedule {
  /** The phases after the start. A merge includes its partition. */
  readonly phases: readonly PhaseName[];
  /** Time between the start and the next phase. */
  readonly warmUpMs: number;
  readonly idleMs: number;
  /** Time after which a phase counts as not finished. */
  readonly limitMs: number;
}

/** By their names for `--phases`, in the order in which they run. */
export const PHASES = {
  start: 'start',
  idle: 'idle',
  event: 'event',
  crash: 'crash',
  freeze: 'freeze',
  lost: 'lost machine',
  partition: 'partition',
  merge: 'merge',
  tags: 'tag change',
  offers: 'offers',
} as const;

export type PhaseName = (typeof PHASES)[keyof typeof PHASES];

export interface Phase {
  /** Time until all members knew, or until the limit. */
  readonly ms: number;
  /** Time until 99% of the list entries that had to change had done so, if within the limit. */
  readonly mostMs?: number | undefined;
  /** CPU time of all members until `mostMs`, or until the limit. */
  readonly mostCpuMs?: number;
  /** Share of the machine's cores that was busy during that time. */
  readonly busyShare?: number;
  /** Number of members that still didn't know at the limit. */
  readonly unfinished: number;
  /** Totals over all members. */
  readonly falseFailures: number;
  readonly cpuMs: number;
  readonly work?: WorkCounts | undefined;
  /** Means per member. */
  readonly bytes: number;
  readonly packets: number;
  readonly rssBytes: number;
  readonly privateBytes: number;
  readonly seed?: SeedCosts | undefined;
}

export type Phases = Partial<Record<PhaseName, Phase>>;
type Outcome = Pick<Phase, 'ms' | 'mostMs' | 'mostCpuMs' | 'busyShare' | 'unfinished'>;

export const EVENTS = 10;
/** The costs of a phase include this time after its end, in which members still gossip about it. */
const AFTERMATH_MS = 2000;
/** An idle member sends a ping and an ack per second. One that gossips sends 15 more packets. */
const QUIET_PACKETS_PER_SECOND = 4;
/** Precision of the measured times. */
const POLL_MS = 2;

/**
 * Stops if the cluster doesn't form, or doesn't recover from a merge or a tag change. Later phases
 * would only measure the same overload again.
 */
export async function runPhases(
  fleet: Fleet,
  schedule: Schedule,
  onPhase?: (name: PhaseName, phase: Phase) => void,
): Promise<Phases> {
  const { agents } = fleet;
  const { warmUpMs, idleMs, limitMs } = schedule;
  const running = Array.from({ length: fleet.size }, (_, member) => member);
  const settle = () => (fleet.changeTags ? untilQuiet(fleet, limitMs) : fleet.sleep(AFTERMATH_MS));
  const change = (act: () => unknown, sides = [running], version = 0): Promise<Phase> =>
    measure(fleet, settle, () => {
      fleet.views.expect(sides, version);
      return waitForLists(fleet, act, limitMs);
    });
  const chosen = new Set<PhaseName>(['start', ...schedule.phases]);
  if (chosen.has('merge')) chosen.add('partition');
  const phases: Phases = {};
  /** Returns false if the phase has run and left the lists far from right. */
  const run = async (name: PhaseName, phaseOf: () => Promise<Phase>): Promise<boolean> => {
    if (!chosen.has(name)) return true;
    const phase = (phases[name] = await phaseOf());
    onPhase?.(name, phase);
    return phase.mostMs !== undefined;
  };

  await fleet.boot?.();
  if (!(await run('start', () => change(() => fleet.start()))) || chosen.size === 1) return phases;
  await fleet.sleep(warmUpMs);
  const idle = async (): Promise<Outcome> => ({ ms: idleMs, unfinished: 0 });
  await run('idle', () => measure(fleet, () => fleet.sleep(idleMs), idle));
  if (agents !== undefined) {
    await agents.listen();
    await fleet.sleep(AFTERMATH_MS);
    await run('event', () => measure(fleet, settle, () => publishAll(fleet, agents, limitMs)));
    for (const fault of ['crash', 'freeze'] as const)
      await run(fault, () => {
        const victim = running.pop()!;
        return change(() => agents[fault](victim));
      });
    await run('lost machine', () => {
      running.splice(LONE_MEMBER, 1);
      return change(() => agents.loseMachine());
    });
  }
  const halves = [0, 1].map((side) => running.filter((member) => sideOf(member) === side));
  await run('partition', () => change(() => fleet.partition(), halves));
  if (chosen.has('partition') && !chosen.has('merge')) return phases;
  if (!(await run('merge', () => change(() => fleet.heal()))) || !fleet.changeTags) return phases;
  // It comes late, because suspicions and deaths repeat a member's tags for a while after a change.
  if (await run('tag change', () => change(() => fleet.changeTags!(), [running], 1)))
    await run('offers', () => change(() => fleet.offerServices!(), [running], 2));
  return phases;
}

/** Like `runPhases`, but gives the remaining phases a new fleet whenever it has stopped early. */
export async function runWithRestarts(
  schedule: Schedule,
  runFleet: (schedule: Schedule) => Promise<Phases>,
): Promise<Phases> {
  const done = await runFleet(schedule);
  const phases = schedule.phases.filter((name) => done[name] === undefined);
  const hasProgressed = Object.keys(done).length > 1;
  if (phases.length === 0 || !hasProgressed) return done;
  return { ...(await runWithRestarts({ ...schedule, phases }, runFleet)), ...done };
}

async function waitForLists(fleet: Fleet, act: () => unknown, limitMs: number): Promise<Outcome> {
  const { views, nowMs: fromMs } = fleet;
  const before = fleet.costs();
  const stragglers = views.wrongEntries / 100;
  await act();
  const most = await waitForAll(fleet, () => views.wrongEntries - stragglers, fromMs, limitMs);
  const { cpuMs, busyMs } = fleet.costs();
  const all = await waitForAll(fleet, () => views.wrongLists, fromMs, limitMs);
  return {
    ...all,
    mostMs: most.unfinished > 0 ? undefined : most.ms,
    mostCpuMs: cpuMs - before.cpuMs,
    busyShare: Math.min(1, (busyMs - before.busyMs) / most.ms / availableParallelism()),
  };
}

/** Publishes each event when all members have the previous one. The time is their median. */
async function publishAll(fleet: Fleet, agents: Agents, limitMs: number): Promise<Outcome> {
  const times: number[] = [];
  while (times.length < EVENTS) {
    const event = `deploy-${times.length}`;
    const fromMs = await agents.publish(event);
    const outcome = await waitForAll(fleet, () => fleet.views.missing(event), fromMs, limitMs);
    if (outcome.unfinished > 0) return outcome;
    times.push(outcome.ms);
  }
  return { ms: median(sorted(times)), unfinished: 0 };
}

export async function waitForAll(
  fleet: Fleet,
  remaining: () => number,
  fromMs: number,
  limitMs: number,
): Promise<Outcome> {
  // Polls less often as time passes, to leave the CPU to the members. The error stays below 1 %.
  while (remaining() > 0 && fleet.nowMs - fromMs < limitMs)
    await fleet.sleep(Math.max(POLL_MS, (fleet.nowMs - fromMs) / 100));
  return { ms: fleet.nowMs - fromMs, unfinished: remaining() };
}

/** With tags, gossip can continue long after the lists agree, and would slow the next phase. */
async function untilQuiet(fleet: Fleet, limitMs: number): Promise<void> {
  const quietPackets = (QUIET_PACKETS_PER_SECOND * fleet.size * AFTERMATH_MS) / 1000;
  for (let ms = 0; ms < limitMs; ms += AFTERMATH_MS) {
    const { packets } = fleet.costs();
    await fleet.sleep(AFTERMATH_MS);
    if (fleet.costs().packets - packets < quietPackets) return;
  }
}

async function measure(
  fleet: Fleet,
  rest: () => Promise<void>,
  run: () => Promise<Outcome>,
): Promise<Phase> {
  const before = { ...fleet.costs(), falseFailures: fleet.views.falseFailures };
  const seedBytes = fleet.seedCosts?.().bytes ?? 0;
  const outcome = await run();
  await rest();
  const seed = fleet.seedCosts?.();
  const { cpuMs, work, bytes, packets, rssBytes, privateBytes } = fleet.costs();
  return {
    ...outcome,
    falseFailures: fleet.views.falseFailures - before.falseFailures,
    cpuMs: cpuMs - before.cpuMs,
    work: work && workSince(before.work!, work),
    bytes: (bytes - before.bytes) / fleet.size,
    packets: (packets - before.packets) / fleet.size,
    rssBytes: rssBytes / fleet.size,
    privateBytes: privateBytes / fleet.size,
    seed: seed && { ...seed, bytes: seed.bytes - seedBytes },
  };
}

function workSince(before: WorkCounts, now: WorkCounts): WorkCounts {
  const work = { ...now };
  for (const kind of Object.keys(work) as Work[]) work[kind] -= before[kind];
  return work;
}
