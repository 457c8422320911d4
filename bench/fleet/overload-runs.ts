/** Single simulated runs of fleets that are short of CPU time. */
import type { CpuModel } from '../../src/sim/cpu/cpu-model.ts';
import { waitForAll } from './phases.ts';
import { nameOf, sideOf } from './views.ts';
import { WorldFleet } from './world-fleet.ts';

export interface Outcome {
  /** Infinity if the run hasn't finished within the limit. */
  readonly ms: number;
  /** The CPU time that the model charges, without wake-ups, which a busy process saves. */
  readonly workMs: number;
  readonly falseFailures: number;
}

export const CHANGES = ['start', 'offers', 'tags', 'partition', 'merge'] as const;
export type Change = (typeof CHANGES)[number];

/** So fast that nothing waits for a CPU. */
export const UNLOADED: CpuModel = { speed: 100 };

/** 2 ms of CPU time per second for each member, as 1,000 have on two cores. */
export function crowded(size: number): CpuModel {
  return { processes: 4, cores: 2, speed: size / 1000 };
}

/** The work of a change includes this time after its end, in which members still gossip. */
const AFTERMATH_MS = 5000;
/** By then, connections have closed, and suspicions no longer repeat a member's new tags. */
const REST_MS = 35_000;
const LIMIT_MS = 300_000;

/** All members start in the same instant through one seed, and then each offers a service. */
export async function startAtOnce(
  size: number,
  seed: number,
  cpu: CpuModel,
  { seedQuota = 1, hasOffers = false } = {},
): Promise<{ start: Outcome; offers?: Outcome }> {
  const fleet = await boot(size, seed, cpu, true);
  fleet.world.throttle(nameOf(0), seedQuota);
  const start = await change(fleet, () => fleet.start());
  const offers = hasOffers && (await change(fleet, () => fleet.offerServices(), { version: 2 }));
  fleet.world.close();
  return { start, ...(offers && { offers }) };
}

/** Each change in turn, with a rest between them. Offers come last, because they hide tags. */
export async function changeInTurn(
  size: number,
  seed: number,
  cpu: CpuModel,
): Promise<Record<Change, Outcome>> {
  const fleet = await boot(size, seed, cpu);
  const next: typeof change = async (...args) => (await fleet.sleep(REST_MS), change(...args));
  const sides = [...Map.groupBy(membersOf(fleet), sideOf).values()];
  const outcomes = {
    start: await change(fleet, () => fleet.start()),
    partition: await next(fleet, () => fleet.partition(), { sides }),
    merge: await change(fleet, () => fleet.heal()),
    tags: await next(fleet, () => fleet.changeTags(), { version: 1 }),
    offers: await next(fleet, () => fleet.offerServices(), { version: 2 }),
  };
  fleet.world.close();
  return outcomes;
}

/** For three minutes, every tenth member of an idle cluster has this share of a core. */
export async function throttleMinority(size: number, seed: number, share: number) {
  const speed = 0.1; // No quota is low enough by itself.
  const fleet = await startCalm(size, seed, { speed });
  const { slow = [], sound = [] } = Object.groupBy(membersOf(fleet), (member) =>
    member % 10 === 9 ? 'slow' : 'sound',
  );
  fleet.views.expect([sound], 0);
  for (const member of slow) fleet.world.throttle(nameOf(member), Math.min(1, share / speed));
  const endMs = fleet.nowMs + 180_000;
  const outcome = await measure(fleet, () => endMs - fleet.nowMs);
  fleet.world.close();
  return outcome;
}

/** The only seed fails when it lists most members. Waits for the joins of those. */
export async function loseSeed(
  size: number,
  seed: number,
  cpu: CpuModel,
  fault: 'crash' | 'pause' | 'powerOff',
): Promise<Outcome> {
  const fleet = await boot(size, seed, cpu, true);
  const { clusters, views, world } = fleet;
  const { members } = clusters.get(0)!;
  await fleet.start();
  await world.until(() => members.size >= 0.8 * size, LIMIT_MS);
  const admitted = membersOf(fleet).filter((member) => member > 0 && members.get(nameOf(member)));
  views.expect([admitted], 0);
  world[fault](nameOf(0));
  const outcome = await measure(fleet, () => admitted.filter((one) => !clusters.has(one)).length);
  world.close();
  return outcome;
}

/**
 * Three times over, all members have this quota while they keep changing a tag, and a machine loses
 * power ten seconds after that has ended. The time is the mean until all know.
 */
export async function detectAfter(size: number, seed: number, quota: number): Promise<Outcome> {
  const fleet = await startCalm(size, seed);
  const { clusters, views, world } = fleet;
  const running = membersOf(fleet);
  const throttle = (share: number): void =>
    running.forEach((member) => world.throttle(nameOf(member), share));
  let [ms, workMs] = [0, 0];
  for (let loss = 0; loss < LOSSES; loss++) {
    throttle(quota);
    for (const version of [1, 0, 1, 0] as const) {
      fleet.changeTags(version);
      await fleet.sleep(10_000);
    }
    throttle(1);
    await fleet.sleep(10_000);
    const victim = running.pop()!;
    clusters.delete(victim);
    const found = await change(fleet, () => world.powerOff(nameOf(victim)), { sides: [running] });
    ms += found.ms / LOSSES;
    workMs += found.workMs;
  }
  world.close();
  return { ms, workMs, falseFailures: views.falseFailures };
}

const LOSSES = 3;

async function boot(size: number, seed: number, cpu: CpuModel, startsAtOnce = false) {
  const fleet = new WorldFleet(size, seed, { cpu, startsAtOnce, hasLan: true });
  await fleet.boot();
  return fleet;
}

/** A cluster after its start and a rest. */
async function startCalm(size: number, seed: number, cpu: CpuModel = {}): Promise<WorldFleet> {
  const fleet = await boot(size, seed, cpu);
  await change(fleet, () => fleet.start());
  await fleet.sleep(REST_MS);
  return fleet;
}

/** Waits until each member lists exactly its side, with this version of the tags. */
function change(
  fleet: WorldFleet,
  act: () => unknown,
  { sides = [membersOf(fleet)], version = 0 } = {},
): Promise<Outcome> {
  fleet.views.expect(sides, version);
  return measure(fleet, () => fleet.views.wrongLists, act);
}

async function measure(
  fleet: WorldFleet,
  remaining: () => number,
  act?: () => unknown,
): Promise<Outcome> {
  const cpu = fleet.world.counts.cpu!;
  const [fromMs, workMs] = [fleet.nowMs, cpu.workMs - cpu.wakingMs];
  const { falseFailures } = fleet.views;
  await act?.();
  const { ms, unfinished } = await waitForAll(fleet, remaining, fromMs, LIMIT_MS);
  await fleet.sleep(AFTERMATH_MS);
  return {
    ms: unfinished > 0 ? Infinity : ms,
    workMs: cpu.workMs - cpu.wakingMs - workMs,
    falseFailures: fleet.views.falseFailures - falseFailures,
  };
}

function membersOf({ size }: WorldFleet): number[] {
  return Array.from({ length: size }, (_, member) => member);
}
