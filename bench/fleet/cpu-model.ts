/** Refits the simulator's CPU costs on real members, and tests them on larger fleets. */
import { joinCluster } from '../../src/entries/hearsay.ts';
import { COSTS_MS, type Work } from '../../src/sim/cpu/cpu-model.ts';
import { rounded, usableSystems } from '../load/rounds.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { cpuMsFor, fitCosts, type Sample } from './fit-costs.ts';
import { packedScheduleOf, runReal, simulatePacked } from './fleet.ts';
import type { Phase, PhaseName, Phases, Schedule } from './phases.ts';
import { SECRET } from './process-fleet.ts';
import { nameOf } from './views.ts';

const FITTED_SIZE = 100;
/** The counts of work depend on the costs, because a busy process doesn't have to wake up. */
const FITS = 2;
const ERROR_FACTOR_MAX = 1.5;

/** If `--members` leaves out 100, this only tests the present costs. */
export async function* cpuModel(options: BenchOptions): AsyncIterable<Measurement> {
  const fittedSize = options.quick ? 20 : FITTED_SIZE;
  const { members: sizes = options.quick ? [fittedSize] : [fittedSize, 200, 400] } = options;
  const schedule = packedScheduleOf(options);
  const peers = yield* usableSystems(options, ['memberlist-uncompressed']);
  const present = { ...COSTS_MS };
  try {
    for (const size of sizes) {
      const real = await runReal('hearsay', { size, hasAgents: false, schedule });
      if (size === fittedSize) yield* refit(real, size, schedule);
      yield* compare(real, await simulatePacked(size, 1, schedule), size);
      if (size !== fittedSize || peers[0] === undefined) continue;
      const phases = ['idle', 'tag change'] as const;
      const group = { size, hasAgents: false, schedule: { ...schedule, phases } };
      yield* comparePeer(real, await runReal(peers[0], group), size);
    }
  } finally {
    Object.assign(COSTS_MS, present);
  }
}

/** Changes `COSTS_MS`, so that the simulations that follow use the new costs. */
async function* refit(real: Phases, size: number, schedule: Schedule): AsyncIterable<Measurement> {
  const present = { ...COSTS_MS };
  const starts = await measureStarts(size);
  for (let fit = 0; fit < FITS; fit++) {
    const samples = pairsOf(real, await simulatePacked(size, 1, schedule)).map(
      ([, { cpuMs }, { work }]): Sample => ({ cpuMs, work: work! }),
    );
    Object.assign(COSTS_MS, fitCosts([...samples, starts], present));
  }
  for (const kind of Object.keys(present) as Work[]) {
    const measured = `${Number(COSTS_MS[kind].toPrecision(2))}`;
    const on = `fitted on ${size} members, now ${present[kind]}`;
    yield { what: `COSTS_MS.${kind}`, on, measured, target: '–' };
  }
}

/**
 * Starts nodes that join nobody. Without this sample, the fit would charge each node for a share of
 * the JIT compiler's work in a new process, which the model leaves out.
 */
async function measureStarts(count: number): Promise<Sample> {
  const start = (member: number) =>
    joinCluster({ name: nameOf(member), bind: '127.0.0.1:0', seeds: [], secret: SECRET });
  const clusters = [await start(0)]; // The first one loads the library.
  const before = process.cpuUsage();
  while (clusters.length <= count) clusters.push(await start(clusters.length));
  const { system, user } = process.cpuUsage(before);
  await Promise.all(clusters.map((cluster) => cluster.leave()));
  return { work: { starts: count }, cpuMs: (system + user) / 1000 };
}

function* compare(real: Phases, predicted: Phases, size: number): Iterable<Measurement> {
  for (const [name, ...pair] of pairsOf(real, predicted)) {
    const on = `${size} members`;
    const times = pair.map((phase) => phase.mostMs ?? Infinity);
    if (name !== 'idle') yield judged(`${name}: 99% of changes known, s`, on, times);
    const cpuTimes = pair.map((phase) => phase.cpuMs);
    yield judged(`${name}: CPU time, s`, on, cpuTimes);
  }
}

function judged(what: string, on: string, [realMs, predictedMs]: number[]): Measurement {
  const ratio = predictedMs! / realMs!;
  const [real, predicted] = [realMs!, predictedMs!].map((ms) => rounded(ms / 1000));
  return {
    what,
    on,
    measured: `real: ${real}; predicted: ${predicted}; ratio: ${rounded(ratio)}`,
    target: `within a factor of ${ERROR_FACTOR_MAX}`,
    met: Math.max(ratio, 1 / ratio) <= ERROR_FACTOR_MAX,
  };
}

/** Says what memberlist pays for the same work, as a multiple of what hearsay pays. */
function* comparePeer(own: Phases, peer: Phases, size: number): Iterable<Measurement> {
  const line = (what: string, ratio: number): Measurement => ({
    what: `memberlist's CPU time ÷ hearsay's, ${what}`,
    on: `${size} members`,
    measured: rounded(ratio),
    target: '–',
  });
  const packetMsOf = ({ cpuMs, packets }: Phase): number => cpuMs / packets;
  if (own.idle !== undefined && peer.idle !== undefined)
    yield line('per packet while idle', packetMsOf(peer.idle) / packetMsOf(own.idle));
  if (peer['tag change'] === undefined) return;
  // hearsay spreads tags in another way, so its side is the model's price for the same traffic.
  const { bytes, cpuMs, packets } = peer['tag change'];
  const work = { messages: 2 * packets * size, bytes: 2 * bytes * size, events: size ** 2 };
  yield line('for the gossip of a tag change', cpuMs / cpuMsFor(work, COSTS_MS));
}

/** The phases that both fleets have reached. */
function pairsOf(real: Phases, predicted: Phases): [PhaseName, Phase, Phase][] {
  const names = (Object.keys(real) as PhaseName[]).filter((name) => name in predicted);
  return names.map((name) => [name, real[name]!, predicted[name]!]);
}
