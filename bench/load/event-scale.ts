/** Events of one publisher at the full rate, by the number of member processes. */
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { LoadCluster, type Round } from './load-cluster.ts';
import { medianOf, rounded, scheduleOf, usableSystems } from './rounds.ts';
import { SYSTEMS } from './systems/systems.ts';
import { WORKS } from './works.ts';

/** The broadcast tree takes over between 9 and 10 members. */
const MEMBERS = [2, 4, 8, 9, 10, 16, 32, 64];
/** Long enough for two cores to run all 64 processes once. */
const LOW_RATE_PAUSE_MS = 50;

export async function* eventScale(options: BenchOptions): AsyncIterable<Measurement> {
  const systems = yield* usableSystems(options, ['hearsay']);
  for (const members of options.members ?? MEMBERS) {
    for (const system of systems) {
      const cluster = new LoadCluster(system, WORKS['one-publisher']);
      try {
        await cluster.start(members);
        yield await measure(cluster, members, options);
      } finally {
        await cluster.stop();
      }
    }
  }
}

async function measure(
  cluster: LoadCluster,
  members: number,
  options: BenchOptions,
): Promise<Measurement> {
  const schedule = scheduleOf(options);
  await cluster.round(schedule.warmUpSeconds);
  const saveProfiles = await cluster.profile(options.profile, `${members}-members`);
  const rounds: Round[] = [];
  while (rounds.length < schedule.rounds) rounds.push(await cluster.round(schedule.seconds));
  const connections = Math.max(...cluster.connections());
  await saveProfiles();
  const { delayMs } = await cluster.round(schedule.seconds, LOW_RATE_PAUSE_MS);
  const { inGaps, skipped, repeated } = await cluster.counts();
  const cpuMicros = medianOf(rounds, (round) => round.cpuMicros);
  const perDelivery = (key: 'eventsSent' | 'bytesSent'): number =>
    medianOf(rounds, ({ counts, operations }) => counts[key] / operations / (members - 1));
  const columns = [
    `events/s: ${rounded(medianOf(rounds, (round) => round.perSecond))}`,
    `CPU per event: ${rounded(cpuMicros)} µs`,
    `CPU per delivery: ${rounded(cpuMicros / (members - 1))} µs`,
    `copies: ${perDelivery('eventsSent').toFixed(2)}`,
    `bytes: ${count(perDelivery('bytesSent'))}`,
    `in gaps: ${count(inGaps)}`,
    `delay: ${rounded(delayMs)} ms`,
    `connections: ${connections}`,
  ];
  const wrong = skipped + repeated;
  if (wrong > 0) throw new Error(`${members} members: ${wrong} events skipped, repeated or late`);
  return {
    what: String(members),
    on: `${SYSTEMS[cluster.system].title}, ${schedule.text}`,
    measured: columns.join('; '),
    target: 'no gap',
    met: inGaps === 0,
  };
}
