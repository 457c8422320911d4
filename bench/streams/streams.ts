/** `services.stream` beside server-sent events and NATS: a producer and a reader each, in turns. */
import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { StepProcess } from '../../test/support/step-process.ts';
import { inTurn, rangeText, rounded, usableSystems } from '../load/rounds.ts';
import { fullTitleOf, startServer, SYSTEMS } from '../load/systems/systems.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { cpuMsOf } from '../support/process-costs.ts';
import { profile } from '../support/steps.ts';
import type { PeerOptions, PeerSteps } from './streams-peer.ts';
import { STREAMS_MAX } from './tokens.ts';

interface Side {
  readonly title: string;
  readonly system: PeerOptions['system'];
  readonly broker: { readonly child: ChildProcess; readonly address: string } | undefined;
  readonly peers: readonly [producer: StepProcess<PeerSteps>, reader: StepProcess<PeerSteps>];
}

interface Load {
  readonly name: string;
  readonly title: string;
  /** Each goal bounds hearsay's figure divided by that of NATS. */
  readonly measures: readonly { readonly title: string; readonly goal?: ['≥' | '≤', number] }[];
  /** Returns a figure for each measure. `share` scales the number of items. */
  run(side: Side, share: number, seed: number): Promise<number[]>;
}

const BURST_ITEMS = 200_000;
const SLOW_PER_SECOND = 50;
/** `--quick` shortens all streams to this fraction. */
const QUICK_SHARE = 0.1;

const BURST: Load = {
  name: 'burst',
  title: 'one stream, in a burst',
  measures: [{ title: 'items per second', goal: ['≥', 2] }],
  run: async ({ peers }, share) => [await peers[1].ask('burst', share * BURST_ITEMS)],
};
const ONE = slowLoad('one stream', 1, 100);
const MANY = slowLoad(`${STREAMS_MAX} streams`, STREAMS_MAX, 100);
/** Single items take other paths than a burst, so Node.js has to optimize both. */
const WARM_UP = [BURST, BURST, BURST, MANY, MANY, MANY];

export async function* streams(options: BenchOptions): AsyncGenerator<Measurement> {
  const { quick, rounds = quick ? 1 : 5 } = options;
  const share = quick ? QUICK_SHARE : 1;
  const hasNats = (yield* usableSystems({ quick }, ['nats'])).length > 0;
  const broker = hasNats ? await startServer(SYSTEMS.nats.server!) : undefined;
  const sides = [sideOf('hearsay', 'hearsay'), sideOf('HTTP SSE', 'sse')];
  if (broker) sides.push(sideOf(fullTitleOf('nats'), 'nats', broker));
  try {
    for (const side of sides) await start(side);
    for (const side of sides) for (const load of WARM_UP) await load.run(side, share, rounds);
    for (const load of [BURST, MANY, ONE]) {
      const saves = await Promise.all(
        sides.map(({ peers, system }) => profile(peers, options.profile, `${load.name}-${system}`)),
      );
      const results = new Map(sides.map((side) => [side, [] as number[][]]));
      for (let round = 0; round < rounds; round++) {
        for (const side of inTurn(sides, round))
          results.get(side)!.push(await load.run(side, share, round));
      }
      for (const save of saves) await save();
      yield* linesOf(load, results, rounds);
    }
  } finally {
    const peers = sides.flatMap((side) => side.peers);
    for (const { errorOutput } of peers) process.stderr.write(errorOutput);
    await Promise.all(peers.map((peer) => peer.kill()));
    await broker?.kill();
  }
}

function sideOf(title: string, system: Side['system'], broker?: Side['broker']): Side {
  const script = join(import.meta.dirname, 'streams-peer.js');
  const startPeer = () => new StepProcess<PeerSteps>(script, { system } satisfies PeerOptions);
  return { title, system, broker, peers: [startPeer(), startPeer()] };
}

async function start({ broker, peers: [producer, reader] }: Side): Promise<void> {
  const secret = randomBytes(32).toString('base64');
  const address = await producer.ask('becomeProducer', { address: broker?.address, secret });
  await reader.ask('becomeReader', { address, secret });
}

function slowLoad(title: string, streamCount: number, itemsEach: number): Load {
  return {
    name: `slow-${streamCount}`,
    title: `${title} of ${SLOW_PER_SECOND} items/s`,
    measures: [{ title: 'median delay, ms' }, { title: 'CPU time per item, µs', goal: ['≤', 1.5] }],
    async run(side, share, seed) {
      const [count, gapMs, beginMs] = [share * itemsEach, 1000 / SLOW_PER_SECOND, totalCpuMs(side)];
      const delayMs = await side.peers[1].ask('slow', streamCount, count, gapMs, seed);
      return [delayMs, (1000 * (totalCpuMs(side) - beginMs)) / (streamCount * count)];
    },
  };
}

function totalCpuMs({ peers, broker }: Side): number {
  const processes = broker ? [...peers, broker] : peers;
  return processes.reduce((sum, { child }) => sum + cpuMsOf(child), 0);
}

function* linesOf(
  load: Load,
  results: ReadonlyMap<Side, readonly number[][]>,
  rounds: number,
): Iterable<Measurement> {
  for (const [i, { title, goal }] of load.measures.entries()) {
    const columns = [...results].map(([side, figures]) => ({
      name: side.title,
      values: figures.map((round) => round[i]!),
    }));
    const [own, _sse, nats] = columns;
    const ratios = nats?.values.map((value, round) => own!.values[round]! / value);
    if (ratios) columns.push({ name: 'hearsay ÷ NATS', values: ratios });
    const ratio = ratios && median(sorted(ratios));
    const ranges = columns.map(({ values }) => rangeText(values));
    yield {
      what: `${load.title}; ${title}`,
      on: `${rounds} ${rounds === 1 ? 'round' : 'rounds'}: ${ranges.join('; ')}`,
      measured: columns
        .map(({ name, values }) => `${name}: ${rounded(median(sorted(values)))}`)
        .join('; '),
      target: goal ? `${goal.join(' ')} × NATS` : '–',
      met: goal && ratio ? (goal[0] === '≥' ? ratio >= goal[1] : ratio <= goal[1]) : undefined,
    };
  }
}
