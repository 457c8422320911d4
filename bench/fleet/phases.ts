/** The phases that a fleet goes through. Real and simulated fleets run this same script. */
import { median, sorted } from '../../src/lab/statistics.ts';
import { sideOf, type Views } from './views.ts';

export interface Fleet {
  readonly size: number;
  readonly views: Views;
  readonly nowMs: number;
  /** Totals over all members so far. `bytes` includes the IP, UDP and TCP headers. */
  costs(): Readonly<Record<'cpuMs' | 'bytes' | 'rssBytes', number>>;
  sleep(ms: number): Promise<void>;
  /** Starts member 0, then all others with it as their seed. */
  start(): Promise<void>;
  partition(): Promise<void>;
  heal(): Promise<void>;
  /** Missing if members share their processes. */
  readonly agents?: Agents;
}

export interface Agents {
  /** Subscribes all members to the events. */
  listen(): Promise<void>;
  /** Publishes at member 0. Resolves with the time of publication. */
  publish(event: string): Promise<number>;
  crash(member: number): void;
  freeze(member: number): void;
}

export interface Schedule {
  /** Time between the start and the idle phase. */
  readonly warmUpMs: number;
  readonly idleMs: number;
  /** Time after which a phase counts as not finished. */
  readonly limitMs: number;
}

export type PhaseName = 'start' | 'idle' | 'event' | 'crash' | 'freeze' | 'partition' | 'merge';

export interface Phase {
  /** Time until all members knew, or until the limit. */
  readonly ms: number;
  /** Number of members that still didn't know at the limit. */
  readonly unfinished: number;
  /** Total over all members. */
  readonly cpuMs: number;
  /** Means per member. */
  readonly bytes: number;
  readonly rssBytes: number;
}

export type Phases = Partial<Record<PhaseName, Phase>>;
type Outcome = Pick<Phase, 'ms' | 'unfinished'>;

export const EVENTS = 10;
/** The costs of a phase include this time after its end, in which members still gossip about it. */
const AFTERMATH_MS = 2000;
/** Precision of the measured times. */
const POLL_MS = 2;

/** Stops after the start if the cluster doesn't form, because nothing else could be measured. */
export async function runPhases(fleet: Fleet, schedule: Schedule): Promise<Phases> {
  const { views, agents } = fleet;
  const { warmUpMs, idleMs, limitMs } = schedule;
  const running = Array.from({ length: fleet.size }, (_, member) => member);
  const change = (sides: readonly number[][], act: () => unknown): Promise<Phase> =>
    measure(fleet, AFTERMATH_MS, async () => {
      views.expect(...sides);
      const fromMs = fleet.nowMs;
      await act();
      return waitForAll(fleet, () => views.wrongLists, fromMs, limitMs);
    });

  const phases: Phases = { start: await change([running], () => fleet.start()) };
  if (phases.start!.unfinished > 0) return phases;
  await fleet.sleep(warmUpMs);
  phases.idle = await measure(fleet, idleMs, async () => ({ ms: idleMs, unfinished: 0 }));
  if (agents !== undefined) {
    await agents.listen();
    await fleet.sleep(AFTERMATH_MS);
    phases.event = await measure(fleet, AFTERMATH_MS, () => publishAll(fleet, agents, limitMs));
    for (const fault of ['crash', 'freeze'] as const) {
      const victim = running.pop()!;
      phases[fault] = await change([running], () => agents[fault](victim));
    }
  }
  const halves = [0, 1].map((side) => running.filter((member) => sideOf(member) === side));
  phases.partition = await change(halves, () => fleet.partition());
  phases.merge = await change([running], () => fleet.heal());
  return phases;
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

async function waitForAll(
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

async function measure(fleet: Fleet, restMs: number, run: () => Promise<Outcome>): Promise<Phase> {
  const before = fleet.costs();
  const outcome = await run();
  await fleet.sleep(restMs);
  const { cpuMs, bytes, rssBytes } = fleet.costs();
  return {
    ...outcome,
    cpuMs: cpuMs - before.cpuMs,
    bytes: (bytes - before.bytes) / fleet.size,
    rssBytes: rssBytes / fleet.size,
  };
}
