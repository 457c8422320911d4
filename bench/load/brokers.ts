/** hearsay beside Redis and NATS: four application processes do the same work with each. */
import { setTimeout as sleep } from 'node:timers/promises';
import { median, quantile, sorted } from '../../src/lab/basics/statistics.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { LoadCluster, type Round } from './load-cluster.ts';
import { inTurn, medianOf, rounded, usableSystems } from './rounds.ts';
import type { SystemName } from './systems/client.ts';
import { fullTitleOf, SYSTEMS } from './systems/systems.ts';
import { WORKS, type Pause, type Work } from './works.ts';

type WorkName = keyof typeof WORKS;

export async function* brokers(given: BenchOptions): AsyncIterable<Measurement> {
  const { quick, rounds = quick ? 1 : 6, seconds = 0.5 } = given;
  const options = { ...given, rounds, seconds };
  const schedule = `${rounds} ${rounds === 1 ? 'round' : 'rounds'} of ${seconds} s`;
  const systems = yield* usableSystems(options, ['hearsay', 'released', 'redis', 'nats', 'bare']);
  for (const name of (options.works ?? Object.keys(WORKS)) as readonly WorkName[]) {
    const work: Work = WORKS[name];
    const able = systems.filter((system) => !SYSTEMS[system].lacks?.includes(work.kind));
    const results = new Map(able.map((system) => [system, [] as Round[]]));
    const roundsEach = work.burst === undefined ? rounds : YOUNG_ROUNDS;
    for (let left = rounds; left > 0; left -= roundsEach)
      await measure(name, results, { ...options, rounds: Math.min(left, roundsEach) });
    for (const system of able) yield lineOf(work, system, results, schedule);
  }
}

/** Adds rounds of new processes. The systems take turns, so that other load affects all alike. */
async function measure(
  name: WorkName,
  results: ReadonlyMap<SystemName, Round[]>,
  options: BenchOptions & { readonly rounds: number; readonly seconds: number },
): Promise<void> {
  const work: Work = WORKS[name];
  const { rounds, seconds } = options;
  const warmUpSeconds = options.quick ? seconds : WARM_UP_SECONDS;
  const clusters = [...results.keys()].map((system) => new LoadCluster(system, work));
  const starts = clusters.map((cluster) => cluster.start(PROCESSES));
  try {
    await Promise.all(starts);
    if (work.burst !== undefined) await sleep(YOUNG_WAIT_MS);
    // Single messages take other paths than a flood, and those are to be compiled.
    const pause = work.pauseMs === undefined ? 0 : 'turn';
    for (const cluster of clusters) await checkedRound(cluster, work, warmUpSeconds, pause);
    const saves = await Promise.all(clusters.map((one) => one.profile(options.profile, name)));
    for (let round = 0; round < rounds; round++) {
      for (const one of inTurn(clusters, round))
        results.get(one.system)!.push(await checkedRound(one, work, seconds, work.pauseMs));
    }
    for (const save of saves) await save();
  } finally {
    await Promise.allSettled(starts);
    await Promise.all(clusters.map((cluster) => cluster.stop()));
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
  const figureOf = (round: Round): number =>
    work.isCpu ? round.cpuMicros / 1000 : round[isDelay ? 'delayMs' : 'perSecond'];
  const rounds = results.get(system)!;
  const value = medianOf(rounds, figureOf);
  const cpuMicros = medianOf(rounds, (round) => round.cpuMicros);
  const redis = results.get('redis');
  const ratios = redis && ratiosOf(rounds, redis, figureOf);
  const ratio = ratios && median(ratios);
  const released = system === 'hearsay' && results.get('released');
  const p99 =
    redis && isDelay && !work.isCpu && median(ratiosOf(rounds, redis, (round) => round.delayP99Ms));
  const cells = [
    `${rounded(value)}${isDelay ? ' ms' : '/s'}`,
    ratios && ratioText(ratios),
    p99 && `p99 ${p99.toFixed(2)} ×`,
    `${rounded(cpuMicros)} µs CPU`,
    released && `${ratioText(ratiosOf(rounds, released, figureOf))} ${SYSTEMS.released.title}`,
  ];
  const isJudged = system === 'hearsay' && ratio !== undefined;
  return {
    what: `${work.title}: ${SYSTEMS[system].title}`,
    on: `${schedule}: ${rounds.map((round) => rounded(figureOf(round))).join('; ')}`,
    measured: cells.filter(Boolean).join(', '),
    target: isJudged ? `${isDelay ? '≤' : '≥'} ${work.goal} × Redis` : '–',
    met: isJudged ? (isDelay ? ratio <= work.goal : ratio >= work.goal) : undefined,
    figures: {
      work: work.title,
      system: fullTitleOf(system),
      isDelay,
      value,
      ...(isJudged && { ratio }),
    },
  };
}

/** The median and the quartiles. */
function ratioText(ratios: Float64Array): string {
  const spread = [0.25, 0.75].map((share) => quantile(ratios, share).toFixed(2)).join(' to ');
  return `${median(ratios).toFixed(2)} × (${spread})`;
}

/** The ratios of the rounds that ran side by side, sorted. */
function ratiosOf(
  own: readonly Round[],
  other: readonly Round[],
  figureOf: (round: Round) => number,
): Float64Array {
  return sorted(own.map((round, i) => figureOf(round) / figureOf(other[i]!)));
}

const PROCESSES = 4;
const WARM_UP_SECONDS = 6;
/** Lets young processes finish their joins. */
const YOUNG_WAIT_MS = 1000;
/** Measured bursts of the same processes. One burst before them opens the connections. */
const YOUNG_ROUNDS = 3;
