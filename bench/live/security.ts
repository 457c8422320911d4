import { Keyring } from '../../src/core/transport/keyring.ts';
import {
  ENVELOPE_BYTES,
  startPacket,
  ByteReader,
  ByteWriter,
  endPacket,
  decodePacket,
  PacketKind,
} from '../../src/core/index.ts';
import type { Address, NodeId } from '../../src/core/index.ts';
import { hearsay, hearsayConfig } from '../../src/entries/designs/hearsay.ts';
import { median, sorted } from '../../src/entries/lab.ts';
import { drawSecret, parseSecret } from '../../src/entries/net.ts';
import { PacketCipher } from '../../src/live/net/packet-cipher.ts';
import { Simulation } from '../../src/entries/sim.ts';
import { crc32 } from 'node:zlib';
import { flood } from '../../test/hostile/flood.ts';
import { CpuLoad } from '../support/cpu-load.ts';
import { idleAgent } from './idle-agent.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { LiveAgents, pause } from '../support/live-agents.ts';
import { traffic } from './live.ts';

/** Cost of encryption, and invalid input against an encrypted node. */
export async function* security(options: BenchOptions): AsyncIterable<Measurement> {
  for (const bytes of [100, 1360]) yield* packetCost(bytes, options);
  yield* floodLines(options);
  const secret = drawSecret();
  yield* idleAgent(options, secret);
  yield await traffic(10, options, secret);
  yield await traffic(100, options, secret);
  yield await simulatedBytes(options, secret);
}

const SENDER: NodeId = '0123456789abcdef';
const RECEIVER: NodeId = 'fedcba9876543210';
const PLACE: Address = '10.0.0.1:7946';

/** CPU time to encrypt and decrypt a packet, compared with a packet without encryption. */
function* packetCost(bytes: number, { quick }: BenchOptions): Iterable<Measurement> {
  const rounds = quick ? 5 : 25;
  const each = 20_000;
  const keyring = new Keyring([parseSecret(drawSecret())]);
  const of = (nodeId: NodeId) =>
    new PacketCipher({
      keyring,
      nodeId,
      clusterHash: '0'.repeat(16),
      address: PLACE,
      keepsRouteTo: () => true,
      now: () => 0,
    });
  const [from, to] = [of(SENDER), of(RECEIVER)];
  const header = { kind: PacketKind.Message, sender: SENDER, receiver: RECEIVER } as const;
  const whole = { ...header, claimed: undefined };
  const [writer, reader] = [new ByteWriter(), new ByteReader()];
  const body = Buffer.alloc(bytes, 7);
  let counter = 0;
  const seal = (): Uint8Array => from.encrypt(whole, counter++, body, writer);
  const sealed = seal();
  const plain = (): Uint8Array => {
    startPacket(writer, whole);
    writer.bytes(body);
    endPacket(writer, crc32);
    return writer.copy();
  };
  const bare = plain();
  const times = (run: () => unknown): number => medianMicros(run, each, rounds);
  const sealing = times(seal);
  const opening = times(() => to.decrypt(sealed, PLACE, reader));
  const without = times(plain) + times(() => decodePacket(bare, reader, crc32));
  const both = `${sealing.toFixed(2)}, ${opening.toFixed(2)} µs`;
  yield {
    what: `encrypt, decrypt a packet of ${count(bytes)} B; both without a key`,
    on: `CPU time, median of ${rounds} × ${count(each)}`,
    measured: `${both}; ${without.toFixed(2)} µs`,
    target: '–',
  };
}

function medianMicros(run: () => unknown, each: number, rounds: number): number {
  const micros: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const begun = process.cpuUsage();
    for (let i = 0; i < each; i++) run();
    const { user, system } = process.cpuUsage(begun);
    micros.push((user + system) / each);
  }
  return median(sorted(micros));
}

const FLOOD_PACKETS = 9_900_000;
const FLOOD_FRAMES = 100_000;
const GROWTH_MB = 8;
/** Open streams of the peer keep its routes in memory. */
const ROUTES_MORE = 8;

async function* floodLines({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const share = quick ? 0.1 : 1;
  const packets = FLOOD_PACKETS * share;
  const frames = FLOOD_FRAMES * share;
  const result = await flood({ packets, frames, seed: 1, onProgress: bar(packets + frames) });
  const { heapGrowthMegabytes, packetsPerSecond, framesPerSecond } = result;
  const all = Object.values(result.rejected).reduce((sum, each) => sum + each, 0);
  const isHarmless =
    result.isUnchanged &&
    result.routesMore < ROUTES_MORE &&
    result.eventTypes.length === 0 &&
    result.taken <= result.sentByPeer;
  const harm = `HARM ${JSON.stringify({ ...result, rejected: all })}`;
  const isFlat = heapGrowthMegabytes < GROWTH_MB;
  yield {
    what: 'invalid packets and frames sent to an encrypted node: effect, heap growth',
    on: `${count(packets)} packets, ${count(frames)} frames, ${count(all)} rejected`,
    measured: `${isHarmless ? 'none' : harm}, ${heapGrowthMegabytes.toFixed(1)} MB`,
    target: `none, < ${GROWTH_MB} MB`,
    met: isHarmless && isFlat,
  };
  yield {
    what: 'invalid packets per second; invalid frames on separate connections per second',
    on: 'one process sends and receives',
    measured: `${count(packetsPerSecond)}, ${count(framesPerSecond)}`,
    target: '–',
  };
}

/** Shows progress on a terminal. */
function bar(total: number): (done: number) => void {
  let shownMs = 0;
  return (done) => {
    const nowMs = performance.now();
    if (!process.stderr.isTTY || nowMs - shownMs < 500) return;
    shownMs = nowMs;
    const filled = Math.round((20 * done) / total);
    const line = `[${'#'.repeat(filled).padEnd(20, '-')}] ${count(done)} of ${count(total)}`;
    process.stderr.write(done >= total ? `\r${''.padEnd(60)}\r` : `\r${line}`);
  };
}

const NODES = 10;
const TOLERANCE = 0.03;

/** Compares the traffic of ten idle members in the simulator and on real sockets. */
export async function simulatedBytes(
  { quick }: BenchOptions,
  secret: string,
): Promise<Measurement> {
  const [settleMs, idleMs] = quick ? [5000, 10_000] : [15_000, 60_000];
  const simulation = new Simulation({
    design: hearsay,
    seed: 1,
    network: { latency: { type: 'constant', ms: 0.1 } },
    wire: true,
  });
  for (let i = 0; i < NODES; i++) {
    const seeds = i === 0 ? [] : ['10.0.0.1:7946'];
    simulation.add(`agent-${i}`, hearsayConfig({ name: `agent-${i}`, seeds }));
  }
  const simulated = (): number => {
    const { packetBytesEncoded, packets } = simulation.counters;
    return packetBytesEncoded + packets * ENVELOPE_BYTES;
  };
  simulation.run(settleMs);
  const simulatedBefore = simulated();
  simulation.run(idleMs);
  const expected = simulated() - simulatedBefore;
  const cluster = new LiveAgents(secret);
  await cluster.joinAll(NODES);
  await pause(settleMs);
  const busy = new CpuLoad();
  const before = cluster.packetBytes;
  const begun = performance.now();
  await pause(idleMs);
  const took = performance.now() - begun;
  const sent = ((cluster.packetBytes - before) * idleMs) / took;
  await cluster.close();
  const off = sent / expected - 1;
  return {
    what: `UDP payload of ${NODES} idle encrypted agents: live, simulated`,
    on: `${idleMs / 1000} s, ${busy.text}`,
    measured: `${count(sent)} B, ${count(expected)} B (${(100 * off).toFixed(1)} %)`,
    target: `within ${100 * TOLERANCE} %`,
    met: Math.abs(off) <= TOLERANCE,
  };
}
