/** The phases that a fleet goes through. Real and simulated fleets run this same script. */
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { LONE_MEMBER, sideOf, type Views } from './views.ts';

export interface Fleet {
  readonly size: number;
  readonly views: Views;
  readonly nowMs: number;
  /** Totals over all members so far. `bytes` includes all headers; `packets` counts UDP only. */
  costs(): Readonly<Record<'cpuMs' | 'bytes' | 'packets' | 'rssBytes' | 'privateBytes', number>>;
  sleep(ms: number): Promise<void>;
  /** Starts member 0, then all others with it as their seed. */
  start(): Promise<void>;
  partition(): Promise<void>;
  heal(): Promise<void>;
  /** Gives every member version 1 of its tag. Missing if members have no tags. */
  changeTags?(): void;
  /** Makes every member offer a service, which counts as version 2. Only real members do that. */
  offerServices?(): void;
  /** Missing if members share their processes. */
  readonly agents?: Agents;
  /** Missing unless member 0 has a host to itself. */
  seedCosts?(): SeedCosts;
}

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
  /** Time between the start and the idle phase. */
  readonly warmUpMs: number;
  readonly idleMs: number;
  /** Time after which a phase counts as not finished. */
  readonly limitMs: number;
}

export type PhaseName =
  | 'start'
  | 'idle'
  | 'tag change'
  | 'offers'
  | 'event'
  | 'crash'
  | 'freeze'
  | 'lost machine'
  | 'partition'
  | 'merge';

export interface Phase {
  /** Time until all members knew, or until the limit. */
  readonly ms: number;
  /** Time until 99% of the list entries that had to change had done so, if within the limit. */
  readonly mostMs?: number | undefined;
  /** Number of members that still didn't know at the limit. */
  readonly unfinished: number;
  /** Totals over all members. */
  readonly falseFailures: number;
  readonly cpuMs: number;
  /** Means per member. */
  readonly bytes: number;
  readonly rssBytes: number;
  readonly privateBytes: number;
  readonly seed?: SeedCosts | undefined;
}

export type Phases = Partial<Record<PhaseName, Phase>>;
type Outcome = Pick<Phase, 'ms' | 'mostMs' | 'unfinished'>;

export const EVENTS = 10;
/** The costs of a phase include this time after its end, in which members still gossip about it. */
const AFTERMATH_MS = 2000;
/** An idle member sends a ping and an ack per second. One that gossips sends 15 more packets. */
const QUIET_PACKETS_PER_SECOND = 4;
/** Precision of the measured times. */
const POLL_MS = 2;

/** Stops after the start if the cluster doesn't form, because nothing else could be measured. */
export async function runPhases(
  fleet: Fleet,
  schedule: Schedule,
  onPhase?: (name: PhaseName, phase: Phase) => void,
): Promise<Phases> {
  const { views, agents } = fleet;
  const { warmUpMs, idleMs, limitMs } = schedule;
  const running = Array.from({ length: fleet.size }, (_, member) => member);
  const settle = () => (fleet.changeTags ? untilQuiet(fleet, limitMs) : fleet.sleep(AFTERMATH_MS));
  let tagVersion = 0;
  const change = (sides: readonly number[][], act: () => unknown): Promise<Phase> =>
    measure(fleet, settle, async () => {
      views.expect(sides, tagVersion);
      const fromMs = fleet.nowMs;
      const stragglers = views.wrongEntries / 100;
      await act();
      const most = await waitForAll(fleet, () => views.wrongEntries - stragglers, fromMs, limitMs);
      const all = await waitForAll(fleet, () => views.wrongLists, fromMs, limitMs);
      return { ...all, mostMs: most.unfinished > 0 ? undefined : most.ms };
    });

  const phases: Phases = {};
  const record = (name: PhaseName, phase: Phase): void => {
    phases[name] = phase;
    onPhase?.(name, phase);
  };
  record('start', await change([running], () => fleet.start()));
  if (phases.start!.mostMs === undefined) return phases;
  await fleet.sleep(warmUpMs);
  record(
    'idle',
    await measure(
      fleet,
      () => fleet.sleep(idleMs),
      async () => ({ ms: idleMs, unfinished: 0 }),
    ),
  );
  if (agents !== undefined) {
    await agents.listen();
    await fleet.sleep(AFTERMATH_MS);
    record('event', await measure(fleet, settle, () => publishAll(fleet, agents, limitMs)));
    for (const fault of ['crash', 'freeze'] as const) {
      const victim = running.pop()!;
      record(fault, await change([running], () => agents[fault](victim)));
    }
    running.splice(LONE_MEMBER, 1);
    record('lost machine', await change([running], () => agents.loseMachine()));
  }
  const halves = [0, 1].map((side) => running.filter((member) => sideOf(member) === side));
  record('partition', await change(halves, () => fleet.partition()));
  record('merge', await change([running], () => fleet.heal()));
  // It comes late, because suspicions and deaths repeat a member's tags for a while after a change.
  if (fleet.changeTags !== undefined) {
    tagVersion = 1;
    record('tag change', await change([running], () => fleet.changeTags!()));
  }
  if (fleet.offerServices !== undefined) {
    tagVersion = 2;
    record('offers', await change([running], () => fleet.offerServices!()));
  }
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
  const { cpuMs, bytes, rssBytes, privateBytes } = fleet.costs();
  return {
    ...outcome,
    falseFailures: fleet.views.falseFailures - before.falseFailures,
    cpuMs: cpuMs - before.cpuMs,
    bytes: (bytes - before.bytes) / fleet.size,
    rssBytes: rssBytes / fleet.size,
    privateBytes: privateBytes / fleet.size,
    seed: seed && { ...seed, bytes: seed.bytes - seedBytes },
  };
}
