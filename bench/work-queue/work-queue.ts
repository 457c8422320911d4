/** `services.send` beside BullMQ: one caller and eight workers each, in alternating rounds. */
import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { median, quantile, sorted } from '../../src/lab/basics/statistics.ts';
import { StepProcess } from '../../test/support/step-process.ts';
import { inTurn, rangeText, rounded, usableSystems, type Figures } from '../load/rounds.ts';
import { fullTitleOf, startServer, SYSTEMS } from '../load/systems/systems.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { cpuMsOf } from '../support/process-costs.ts';
import { profile } from '../support/steps.ts';
import type { PeerOptions, PeerSteps } from './work-queue-peer.ts';
import { WORKERS, WORKLOADS, type Workload } from './workloads.ts';

interface Side {
  readonly system: PeerOptions['system'];
  readonly title: string;
  readonly server?: { readonly child: ChildProcess; readonly url: string };
  /** The first one is the caller. */
  readonly peers: StepProcess<PeerSteps>[];
}

export async function* workQueue(options: BenchOptions): AsyncGenerator<Measurement> {
  if ((yield* usableSystems({ quick: false }, ['redis'])).length === 0) return;
  const { quick, rounds = quick ? 1 : 5 } = options;
  const share = quick ? QUICK_SHARE : 1;
  const { version } = createRequire(import.meta.url)('bullmq/package.json') as { version: string };
  const title = `BullMQ ${version} on ${fullTitleOf('redis')}`;
  const redis = await startServer(SYSTEMS.redis.server!);
  const server = { child: redis.child, url: `redis://${redis.address}` };
  const sides: readonly Side[] = [
    { system: 'hearsay', title: 'hearsay', peers: [] },
    { system: 'bullmq', title, server, peers: [] },
  ];
  try {
    for (const side of sides) await start(side);
    for (const side of sides) await warmUp(side, share);
    for (const workload of WORKLOADS) {
      const saves = await Promise.all(
        sides.map(({ peers, system }) =>
          profile(peers, options.profile, `${workload.name}-${system}`),
        ),
      );
      const results = new Map(sides.map((side) => [side, [] as Figures[]]));
      for (let round = 0; round < rounds; round++) {
        for (const side of inTurn(sides, round))
          results.get(side)!.push(await measure(side, workload, round, share));
      }
      for (const save of saves) await save();
      yield* linesOf(workload, results);
    }
  } finally {
    const peers = sides.flatMap((side) => side.peers);
    for (const { errorOutput } of peers) process.stderr.write(errorOutput);
    await Promise.all(peers.map((peer) => peer.kill()));
    await redis.kill();
  }
}

async function start({ system, server, peers }: Side): Promise<void> {
  const secret = randomBytes(32).toString('base64');
  const startPeer = (address: string | undefined): void => {
    const options: PeerOptions = { system, secret, address };
    peers.push(new StepProcess(join(import.meta.dirname, 'work-queue-peer.js'), options));
  };
  startPeer(server?.url);
  const address = await peers[0]!.ask('address');
  while (peers.length <= WORKERS) startPeer(address);
  await Promise.all(peers.slice(1).map((worker) => worker.ask('becomeWorker')));
  await peers[0]!.ask('becomeCaller');
}

/** Single calls take other paths than a flood, so Node.js has to optimize both. */
async function warmUp({ peers }: Side, share: number): Promise<void> {
  for (const workload of WORKLOADS.filter(({ handlerMs }) => handlerMs < 1000)) {
    const seconds = share * WARM_UP_SECONDS;
    await peers[0]!.ask('saturate', workload, workload.handlerMs === 0 ? 4 * seconds : seconds);
    await peers[0]!.ask('openLoop', workload, seconds, WARM_UP_SEED);
  }
}

/** One round. Its number seeds the arrival times, so they are the same for both systems. */
async function measure(
  side: Side,
  workload: Workload,
  round: number,
  share: number,
): Promise<Figures> {
  const caller = side.peers[0]!;
  const { perSecond, openSeconds, saturatedSeconds } = workload;
  const cpuAtStartMs = totalCpuMs(side);
  const waitsMs = sorted(await caller.ask('openLoop', workload, share * openSeconds, round));
  const cpuBetweenMs = totalCpuMs(side);
  const { calls, ms } = await caller.ask('saturate', workload, share * saturatedSeconds);
  const load = `at ${perSecond} calls/s`;
  return {
    [`${load}: median wait, ms`]: median(waitsMs),
    [`${load}: p99 wait, ms`]: quantile(waitsMs, 0.99),
    [`${load}: CPU time per call, ms`]: (cpuBetweenMs - cpuAtStartMs) / waitsMs.length,
    'saturated: calls per second': (1000 * calls) / ms,
    'saturated: CPU time per call, ms': (totalCpuMs(side) - cpuBetweenMs) / calls,
  };
}

function totalCpuMs({ peers, server }: Side): number {
  return [...peers, ...(server ? [server] : [])].reduce(
    (sum, { child }) => sum + cpuMsOf(child),
    0,
  );
}

function* linesOf(
  { title, concurrency }: Workload,
  results: ReadonlyMap<Side, readonly Figures[]>,
): Iterable<Measurement> {
  const [first = []] = results.values();
  const schedule = `${first.length} ${first.length === 1 ? 'round' : 'rounds'}`;
  for (const figure of Object.keys(first[0]!)) {
    const columns = [...results].map(([side, rounds]) => ({
      name: side.title,
      values: sorted(rounds.map((round) => round[figure]!)),
    }));
    yield {
      what: `${title}, concurrency ${concurrency}; ${figure}`,
      on: `${schedule}: ${columns.map(({ values }) => rangeText(values)).join('; ')}`,
      measured: columns.map(({ name, values }) => `${name}: ${rounded(median(values))}`).join('; '),
      target: '–',
    };
  }
}

/** For each kind of load. The saturated 0 ms load runs longer, as it warms up most code. */
const WARM_UP_SECONDS = 2;
/** No measured round has this seed. */
const WARM_UP_SEED = 1_000_000;
/** `--quick` shortens all phases to this fraction. */
const QUICK_SHARE = 0.25;
