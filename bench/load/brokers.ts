/** hearsay beside Redis and NATS: four application processes do the same work with each. */
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { LoadCluster, type Round } from './load-cluster.ts';
import { medianOf, rounded, scheduleOf, usableSystems } from './rounds.ts';
import type { SystemName } from './systems/client.ts';
import { fullTitleOf, SYSTEMS } from './systems/systems.ts';
import { WORKS, type Pause, type Work } from './works.ts';

type WorkName = keyof typeof WORKS;

export async function* brokers(options: BenchOptions): AsyncIterable<Measurement> {
  const systems = yield* usableSystems(options, ['hearsay', 'redis', 'nats', 'bare']);
  for (const name of (options.works ?? Object.keys(WORKS)) as readonly WorkName[]) {
    const work: Work = WORKS[name];
    const able = systems.filter((system) => !SYSTEMS[system].lacks?.includes(work.kind));
    const results = await measure(name, able, options);
    for (const system of able) yield lineOf(work, system, results, scheduleOf(options).text);
  }
}

/** The systems take turns, so that other load on the machine affects all alike. */
async function measure(
  name: WorkName,
  systems: readonly SystemName[],
  options: BenchOptions,
): Promise<Map<SystemName, Round[]>> {
  const work: Work = WORKS[name];
  const { rounds, seconds, warmUpSeconds } = scheduleOf(options);
  const clusters = systems.map((system) => new LoadCluster(system, work));
  const results = new Map(systems.map((system) => [system, [] as Round[]]));
  try {
    for (const cluster of clusters) await cluster.start(PROCESSES);
    // Single messages take other paths than a flood, and those are to be compiled.
    const pause = work.pauseMs === undefined ? 0 : 'turn';
    for (const cluster of clusters) await checkedRound(cluster, work, warmUpSeconds, pause);
    const saves = await Promise.all(clusters.map((one) => one.profile(options.profile, name)));
    for (let turn = 0; turn < rounds * clusters.length; turn++) {
      // Each round starts with another system.
      const cluster = clusters[(turn + Math.floor(turn / clusters.length)) % clusters.length]!;
      results.get(cluster.system)!.push(await checkedRound(cluster, work, seconds, work.pauseMs));
    }
    for (const save of saves) await save();
    return results;
  } finally {
    for (const cluster of clusters) await cluster.stop();
  }
}

/** @throws Error unless each message has arrived once and in order */
async function checkedRound(
  cluster: LoadCluster,
  work: Work,
  seconds: number,
  pause?: Pause,
): Promise<Round> {
  const round = await cluster.round(seconds, pause);
  const { inGaps, skipped, repeated } = await cluster.counts();
  if (inGaps + skipped + repeated === 0) return round;
  const faults = `${inGaps} in gaps, ${skipped} skipped, ${repeated} repeated or late`;
  throw new Error(`${cluster.system}, ${work.title}: wrong deliveries: ${faults}`);
}

function lineOf(
  work: Work,
  system: SystemName,
  results: ReadonlyMap<SystemName, readonly Round[]>,
  schedule: string,
): Measurement {
  const isDelay = work.pauseMs !== undefined;
  const figureOf = (round: Round): number => (isDelay ? round.delayMs : round.perSecond);
  const rounds = results.get(system)!;
  const value = medianOf(rounds, figureOf);
  const cpuMicros = medianOf(rounds, (round) => round.cpuMicros);
  const redis = results.get('redis');
  const ratio = redis && value / medianOf(redis, figureOf);
  const unit = isDelay ? ' ms' : '/s';
  const ratioText = ratio === undefined ? '' : `, ${ratio.toFixed(2)} ×`;
  const isJudged = system === 'hearsay' && ratio !== undefined;
  return {
    what: `${work.title}: ${SYSTEMS[system].title}`,
    on: `${schedule}: ${rounds.map((round) => rounded(figureOf(round))).join('; ')}`,
    measured: `${rounded(value)}${unit}${ratioText}, ${rounded(cpuMicros)} µs CPU`,
    target: isJudged ? `${isDelay ? '≤' : '≥'} ${work.goal} × Redis` : '–',
    met: isJudged ? (isDelay ? ratio <= work.goal : ratio >= work.goal) : undefined,
    figures: { work: work.title, system: fullTitleOf(system), isDelay, value, cpuMicros },
  };
}

const PROCESSES = 4;
