/**
 * Locks beside redlock on one Redis, in the same processes and in alternating rounds.
 *
 * The time of a lock is that of a round divided by its locks. So it includes the release, which
 * hearsay does not await. Only hearsay encrypts its traffic.
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { startRedis } from '../../test/adapters/redis-server.ts';
import { AppProcess } from '../../test/support/app-process.ts';
import { rounded, usableSystems } from '../load/rounds.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';
import type { LockRun, LockRunResult } from './locks-peer.ts';

interface Schedule {
  readonly rounds: number;
  readonly ms: number;
}

export async function* locks(options: BenchOptions): AsyncGenerator<Measurement> {
  if ((yield* usableSystems({ quick: false }, ['redis'])).length === 0) return;
  const { quick, members = [1, 3, 5], rounds = quick ? 1 : 7, seconds = 0.25, profile } = options;
  const schedule = { rounds, ms: seconds * 1000 };
  const redis = await startRedis();
  const home = mkdtempSync(join(tmpdir(), 'hearsay-'));
  const flags = profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profile}`];
  const script = join(import.meta.dirname, 'locks-peer.js');
  const startPeer = (size: number): AppProcess =>
    new AppProcess([...flags, script, `${size}`, redis.url], { env: { HEARSAY_HOME: home } });
  let peers: AppProcess[] = [];
  const stopPeers = async (): Promise<void> => {
    for (const { child } of peers) child.stdin.end();
    await Promise.all(peers.splice(0).map(async (peer) => peer.ended()));
  };
  try {
    for (const size of members) {
      peers = Array.from({ length: size }, () => startPeer(size));
      await Promise.all(peers.map(async (peer) => peer.line(/^ready$/)));
      yield* uncontended(peers, schedule);
      if (size > 1) yield* manyNames(peers, schedule, home);
      if (size > 1) yield* contended(peers, schedule);
      await stopPeers();
    }
  } finally {
    await stopPeers();
    await redis.stop();
    rmSync(home, { recursive: true });
  }
}

async function* uncontended(
  peers: readonly AppProcess[],
  { rounds, ms }: Schedule,
): AsyncGenerator<Measurement> {
  const pairs: { readonly hearsay: LockRunResult; readonly redlock: LockRunResult }[] = [];
  for (let round = -WARM_UP_ROUNDS; round < rounds; round++) {
    for (const peer of peers) {
      const hearsay = await ask(peer, { system: 'hearsay', ms, kind: 'single' });
      const redlock = await ask(peer, { system: 'redlock', ms, kind: 'single' });
      if (round >= 0) pairs.push({ hearsay, redlock });
    }
  }
  for (const isLeader of [true, false]) {
    const own = pairs.filter(({ hearsay }) => hearsay.isLeader === isLeader);
    if (own.length === 0) continue;
    const ours = middle(own.map(({ hearsay }) => hearsay.msPerLock));
    const theirs = middle(own.map(({ redlock }) => redlock.msPerLock));
    const ratio = ours / theirs;
    yield {
      what: `uncontended lock, from ${isLeader ? 'the leader' : 'another member'}`,
      on: `cluster of ${peers.length}; median of ${own.length} rounds`,
      measured: `${rounded(ours)} ms, redlock ${rounded(theirs)} ms: ${ratio.toFixed(2)} ×`,
      target: '–',
    };
  }
}

/** One member that does not lead takes all locks. */
async function* manyNames(
  peers: readonly AppProcess[],
  { rounds, ms }: Schedule,
  home: string,
): AsyncGenerator<Measurement> {
  const { isLeader } = await ask(peers[0]!, { system: 'hearsay', ms: 1, kind: 'single' });
  const peer = peers[isLeader ? 1 : 0]!;
  const rates = { hearsay: [] as number[], redlock: [] as number[] };
  for (let round = -WARM_UP_ROUNDS; round < rounds; round++) {
    for (const system of ['hearsay', 'redlock'] as const) {
      const { msPerLock } = await ask(peer, { system, ms: 2 * ms, kind: 'many' });
      if (round >= 0) rates[system].push(1000 / msPerLock);
    }
  }
  const [ours, theirs] = [middle(rates.hearsay), middle(rates.redlock)];
  yield {
    what: 'distinct locks per second, 64 concurrent, from another member',
    on: `cluster of ${peers.length}; median of ${rounds} rounds`,
    measured: `${count(ours)}, redlock ${count(theirs)}: ${(ours / theirs).toFixed(2)} ×`,
    target: 'at least 1 ×',
    met: ours >= theirs,
  };
  const before = writesIn(home);
  await ask(peer, { system: 'hearsay', ms: WRITES_MS, kind: 'many' });
  const perSecond = ((writesIn(home) - before) * 1000) / WRITES_MS;
  yield {
    what: 'writes to the referee per second meanwhile',
    on: `cluster of ${peers.length}; ${WRITES_MS / 1000} s`,
    measured: perSecond.toFixed(1),
    target: 'at most 2',
    met: perSecond <= 2,
  };
}

/** The referee of one machine numbers its files by its writes. */
function writesIn(home: string): number {
  const paths = readdirSync(home, { recursive: true, encoding: 'utf8' });
  return paths.reduce((sum, path) => sum + Number(/referee-\w*.(\d+)$/.exec(path)?.[1] ?? 0), 0);
}

async function* contended(
  peers: readonly AppProcess[],
  { rounds, ms }: Schedule,
): AsyncGenerator<Measurement> {
  const rates = { hearsay: [] as Rates[], redlock: [] as Rates[] };
  for (let round = -1; round < rounds; round++) {
    for (const system of ['hearsay', 'redlock'] as const) {
      const run = { system, ms: 2 * ms, kind: 'contended' } as const;
      const results = await Promise.all(peers.map(async (peer) => ask(peer, run)));
      if (round >= 0) rates[system].push(ratesOf(results));
    }
  }
  const titles = { grants: 'grants', handOvers: 'handoffs to another process' };
  for (const key of ['grants', 'handOvers'] as const) {
    const ours = middle(rates.hearsay.map((each) => each[key]));
    const theirs = middle(rates.redlock.map((each) => each[key]));
    yield {
      what: `contended lock, ${titles[key]} per second`,
      on: `cluster of ${peers.length}; median of ${rounds} rounds`,
      measured: `${count(ours)}, redlock ${count(theirs)}`,
      target: '',
    };
  }
}

interface Rates {
  readonly grants: number;
  readonly handOvers: number;
}

/** The rates differ if a process takes the lock again before the others retry. */
function ratesOf(results: readonly LockRunResult[]): Rates {
  const grants = results.flatMap(({ grantsNs }, peer) => grantsNs.map((ns) => ({ ns, peer })));
  grants.sort((a, b) => a.ns - b.ns);
  const seconds = (grants.at(-1)!.ns - grants[0]!.ns) / 1e9;
  const handOvers = grants.filter(({ peer }, i) => i > 0 && peer !== grants[i - 1]!.peer);
  return { grants: grants.length / seconds, handOvers: handOvers.length / seconds };
}

async function ask(peer: AppProcess, run: LockRun): Promise<LockRunResult> {
  const reply = peer.line(/^result (.+)/, peer.lines.length);
  peer.child.stdin.write(`${JSON.stringify(run)}\n`);
  return JSON.parse((await reply)[1]!) as LockRunResult;
}

function middle(values: readonly number[]): number {
  return median(sorted(values));
}

const WRITES_MS = 5000;
/** Each process compiles its code in these. */
const WARM_UP_ROUNDS = 3;
