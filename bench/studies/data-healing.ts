/**
 * Shared state after a fault. Both halves of a cluster write while a partition separates them, or a
 * part of the cluster crashes. Measures the time until all nodes have equal state again, and the
 * bytes sent for it.
 */
import { ENVELOPE_BYTES, Xoshiro128 } from '../../src/core/index.ts';
import { hearsay } from '../../src/cluster/protocol/index.ts';
import type { HearsayConfig } from '../../src/membership/contract/config.ts';
import { addressOf, Simulation } from '../../src/sim/simulation.ts';
import { hearsayAdapter } from '../../src/lab/designs/hearsay.ts';
import type {
  HearsaySimulation,
  HearsaySimulationHost,
} from '../../src/lab/designs/hearsay/hearsay-simulation.ts';
import { LATENCY } from '../../src/lab/designs/trial.ts';

export interface DataHealingOptions {
  readonly nodes: number;
  readonly seed: number;
  /**
   * 'cut': two halves are separated for a minute. 'crash': a fifth of the nodes crash at the end.
   * 'calm': no fault.
   */
  readonly trouble: 'cut' | 'crash' | 'calm';
  /**
   * Number of writes during the fault. Half of them go to the shared map; a tenth are deletions.
   */
  readonly writes: number;
  readonly loss?: number;
  /** Also measures anti-entropy without faults and writes; default true. */
  readonly calm?: boolean;
  readonly hearsay?: Partial<HearsayConfig>;
}

export interface DataHealingResult {
  /** Time from the end of the fault until all live nodes have equal state; null if over 10 min. */
  readonly agreedMs: number | null;
  /** State messages received from the first write until then, including envelopes. */
  readonly bytes: number;
  /** The part of `bytes` received after the end of the fault. */
  readonly bytesHealing: number;
  /** Cost of anti-entropy for one node, measured over ten minutes without writes. */
  readonly bytesCalmPerSecond: number | null;
  readonly traceHash: string;
}

export function dataHealing(options: DataHealingOptions): DataHealingResult {
  const { calm = true, nodes, seed, trouble, writes } = options;
  const tally = { bytes: 0 };
  const simulation = new Simulation({
    design: countingDesign(tally),
    seed,
    network: { latency: LATENCY, loss: options.loss ?? 0 },
  });
  const seeds = [addressOf(0)];
  for (let i = 0; i < nodes; i++) {
    const tuning = { hearsay: options.hearsay ?? {} };
    simulation.add(nameOf(i), hearsayAdapter.config(nameOf(i), i === 0 ? [] : seeds, tuning));
  }
  const { hosts } = simulation;
  simulation.runUntil(() => hosts.every(({ protocol }) => protocol.live === nodes), WAIT_MS_MAX);
  // Now every node has state, and anti-entropy runs.
  for (const host of hosts) write(host, 0, 'first');
  simulation.runUntil(() => haveSameState(hosts), WAIT_MS_MAX);
  simulation.run(IDLE_MS / 2);

  const random = new Xoshiro128(seed, 'writes');
  const half = hosts.slice(0, nodes / 2).map(({ name }) => name);
  tally.bytes = 0;
  if (trouble === 'cut') simulation.apply({ type: 'partition', groups: [half] });
  const stepMs = CUT_MS / writes;
  for (let i = 0; i < writes; i++) {
    const host = hosts[random.below(nodes)]!;
    if (host.isUp) write(host, i, `value ${i}`);
    simulation.run(stepMs);
  }
  if (trouble === 'cut') simulation.apply({ type: 'heal' });
  if (trouble === 'crash') crash(simulation);
  const healedMs = simulation.elapsedMs;
  const before = tally.bytes;
  const agreed = simulation.runUntil(() => haveSameState(hosts), WAIT_MS_MAX);
  const agreedMs = agreed ? Math.round(simulation.elapsedMs - healedMs) : null;
  const { bytes } = tally;
  return {
    agreedMs,
    bytes,
    bytesHealing: bytes - before,
    bytesCalmPerSecond: calm ? idleBytesPerSecond(simulation, tally) : null,
    traceHash: simulation.traceHash,
  };
}

/** Lets the last fifth crash. Just before, every tenth node writes, including some that crash. */
function crash(simulation: HearsaySimulation): void {
  const { hosts } = simulation;
  const writers = hosts.filter(({ index }) => index % 10 === 0);
  for (const [i, host] of writers.entries()) write(host, i, 'last words');
  for (const { name: node } of hosts.slice(-hosts.length / 5)) {
    simulation.apply({ type: 'crash', node });
  }
}

/** Bytes for each node and second. */
function idleBytesPerSecond(simulation: HearsaySimulation, tally: { bytes: number }): number {
  simulation.run(IDLE_MS); // Waits until broadcasts have ended and sync intervals are long again.
  tally.bytes = 0;
  simulation.run(IDLE_MS);
  const up = simulation.hosts.filter(({ isUp }) => isUp).length;
  return tally.bytes / up / (IDLE_MS / 1000);
}

/**
 * Half of the writes go to the shared map. Every tenth deletes a key that may have been written.
 */
function write(host: HearsaySimulationHost, i: number, text: string): void {
  const bytes = Uint8Array.from(text.padEnd(32), (letter) => letter.charCodeAt(0));
  const value = { kind: 'bytes', bytes } as const;
  const key = `key ${i % KEYS}`;
  host.call(({ data }, env) => {
    if (i % 2 === 0) data.set(env, key, value);
    else if (i % 10 === 9) data.mapDelete(env, `key ${(i - 8) % KEYS}`);
    else data.mapSet(env, key, value);
  });
}

function haveSameState(hosts: readonly HearsaySimulationHost[]): boolean {
  const up = hosts.filter(({ isUp }) => isUp);
  const { high, low } = up[0]!.protocol.data.checksum;
  return up.every(({ protocol: { data } }) => {
    const { checksum } = data;
    return checksum.high === high && checksum.low === low;
  });
}

function nameOf(index: number): string {
  return `node-${index}`;
}

/** The hearsay design, with a count of all state messages received. */
function countingDesign(tally: { bytes: number }): typeof hearsay {
  return {
    ...hearsay,
    create(config, shared, saved) {
      const codec = hearsay.codec(shared);
      const protocol = hearsay.create(config, shared, saved);
      const receive = protocol.receive.bind(protocol);
      protocol.receive = (env, from, message) => {
        if (message.type.startsWith('data-')) tally.bytes += codec.sizeOf(message) + ENVELOPE_BYTES;
        receive(env, from, message);
      };
      return protocol;
    },
  };
}

const KEYS = 1000;
const CUT_MS = 60_000;
const IDLE_MS = 600_000;
const WAIT_MS_MAX = 600_000;
