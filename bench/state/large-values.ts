import { largeValue } from '../../src/entries/lab.ts';
import {
  count,
  seconds,
  seeds,
  type BenchOptions,
  type Measurement,
} from '../support/measurement.ts';

const LAN = { readers: 10, bitsPerSecond: 1e8, latencyMs: 5 } as const;
const VALUE_BYTES = 16 * 2 ** 20;
/** Time for all bytes of the value to pass one link. */
const LINK_MS = (VALUE_BYTES * 8_000) / LAN.bitsPerSecond;
/** Gossip interval of the preset `lan`. */
const GOSSIP_INTERVAL_MS = 200;

/** Spread of a large value, and the delay that it adds to small ones. */
export function* values(options: BenchOptions): Iterable<Measurement> {
  const all = seeds(5, options).map((seed) => ({ ...LAN, seed }));
  const without = all.map((given) => largeValue({ ...given, valueBytes: 0 }));
  const beside = all.map((given) => largeValue({ ...given, valueBytes: VALUE_BYTES }));
  const on = `11 nodes, 100 Mbit/s and 5 ms each way, simulated, ${all.length} seeds`;
  const [calm, busy] = [worst(without), worst(beside)];
  const limitMs = Math.max(calm * 1.2, calm + GOSSIP_INTERVAL_MS);
  yield {
    what: '100 small keys while 16 MiB spread to ten readers: until known, p95, worst seed',
    on,
    measured: `${count(busy)} ms, without the large value ${count(calm)} ms`,
    target: `≤ ${count(limitMs)} ms`,
    met: busy <= limitMs,
  };
  const lasts = beside.map(({ wholeMs }) => wholeMs?.max ?? Infinity);
  yield {
    what: `16 MiB complete at all ten readers, worst seed (one link needs ${seconds(LINK_MS)})`,
    on,
    measured: seconds(Math.max(...lasts)),
    target: '',
  };
  yield {
    what: 'bytes sent for each byte that a reader needed, worst seed',
    on,
    measured: Math.max(...beside.map(({ copies }) => copies)).toFixed(3),
    target: '',
  };
}

function worst(results: readonly { readonly keysMs: { readonly p95: number } }[]): number {
  return Math.max(...results.map(({ keysMs }) => keysMs.p95));
}
