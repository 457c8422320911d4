/** An ordinary application with steady, modest and mixed traffic, on hearsay and on Redis. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { quantile, sorted } from '../../src/lab/basics/statistics.ts';
import { installOtherCaches } from '../../test/adapters/other-caches.ts';
import { compared, inTurn, rounded, usableSystems, type Figures } from '../load/rounds.ts';
import type { SystemName } from '../load/systems/client.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { profile } from '../support/steps.ts';
import type { Kind, Report } from './application-peer.ts';
import { Deployment, PROCESSES, type Costs } from './deployment.ts';

const CPU = 'CPU time of the whole run, s';
const DELAYS: Record<Kind, string> = {
  event: 'an event',
  write: 'a write',
  read: 'a cache read',
  delete: 'a cache delete',
  lock: 'a lock',
  job: 'a job',
};

export function application(options: BenchOptions): AsyncIterable<Measurement> {
  return compare(options, PROCESSES, ['hearsay', 'released', 'redis']);
}

/** The same traffic per process. Leaves out the last release, to spare two cores. */
export function largerApplication(options: BenchOptions): AsyncIterable<Measurement> {
  return compare({ ...options, rounds: options.rounds ?? 1 }, 12, ['hearsay', 'redis']);
}

async function* compare(
  options: BenchOptions,
  processes: number,
  able: readonly SystemName[],
): AsyncIterable<Measurement> {
  const { quick, rounds = quick ? 1 : 3, seconds = quick ? 12 : 180 } = options;
  const systems = yield* usableSystems(options, able);
  if (systems.includes('redis')) await installOtherCaches();
  const results = new Map(systems.map((system) => [system, [] as Figures[]]));
  for (let round = 0; round < rounds; round++) {
    const run = async (all: readonly Deployment[]): Promise<void> => {
      await Promise.all(all.map((one) => one.ask('open')));
      const saves = await Promise.all(
        all.map(({ peers, system }) => profile(peers, options.profile, `application-${system}`)),
      );
      const runs = all.map(async (one, i) => {
        // All systems get the same calls, which must not compete for a core at the same instants.
        await sleep((1000 * i) / all.length);
        results.get(one.system)!.push(await measure(one, seconds, round));
      });
      await Promise.all(runs);
      for (const save of saves) await save();
    };
    await Deployment.run(inTurn(systems, round), run, processes);
  }
  yield* compared(results, `${seconds} s`, { [CPU]: { redis: 1, released: 1.1 } });
}

async function measure(deployment: Deployment, seconds: number, seed: number): Promise<Figures> {
  const span = Math.min(60, seconds / 3);
  const costsAt = (second: number) =>
    sleep(1000 * second, undefined, { ref: false }).then(() => deployment.costs());
  const start = deployment.costs();
  const working = deployment.ask('work', Date.now(), seconds, seed);
  const [early, late] = await Promise.all([costsAt(span), costsAt(seconds - span), working]);
  const end = deployment.costs();
  const reports = await deployment.ask('report');
  check(deployment.system, reports, seconds);
  const name = span === 60 ? 'minute' : `${rounded(span)} s`;
  return {
    [CPU]: (end.cpuMs - start.cpuMs) / 1000,
    'loads from the database': reports.reduce((sum, { loads }) => sum + loads, 0),
    ...figuresOf(`first ${name}`, start, early, reports),
    ...figuresOf(`last ${name}`, late, end, reports),
  };
}

/** Checks jobs and locks. Each process has checked its events and writes. */
function check(system: string, reports: readonly Report[], seconds: number): void {
  const jobs = [...sorted(reports.flatMap((report) => report.jobs))];
  const due = Array.from({ length: seconds }, (_, number) => number);
  assert.deepEqual(jobs, due, `${system}: not each job has run once: ${jobs.join(' ')}`);
  const holds = reports.flatMap((report) => report.holds).toSorted((a, b) => a.fromMs - b.fromMs);
  const freeAtMs = new Map<string, number>();
  for (const { name, fromMs, toMs } of holds) {
    assert(fromMs >= (freeAtMs.get(name) ?? 0), `${system}: two processes have held ${name}`);
    freeAtMs.set(name, toMs);
  }
}

function figuresOf(span: string, from: Costs, to: Costs, reports: readonly Report[]): Figures {
  const figures = {
    [`${span}: CPU time, s`]: (to.cpuMs - from.cpuMs) / 1000,
    [`${span}: memory (RSS), MB`]: to.rssBytes / 1e6,
  };
  const all = reports.flatMap(({ delays }) => delays);
  const within = all.filter(({ atMs }) => atMs >= from.atMs && atMs <= to.atMs);
  for (const [kind, name] of Object.entries(DELAYS)) {
    const delays = sorted(within.filter((delay) => delay.kind === kind).map(({ ms }) => ms));
    figures[`${span}: latency of ${name}, ms`] = quantile(delays, 0.5);
    if (kind === 'event') figures[`${span}: p99 latency of ${name}, ms`] = quantile(delays, 0.99);
  }
  return figures;
}
