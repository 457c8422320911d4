/** What the option `compress` saves and costs: two encrypted nodes in one process. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { joinCluster } from '../../src/entries/hearsay.ts';
import { median, sorted } from '../../src/lab/statistics.ts';
import { drawSecret } from '../../src/live/net/secret.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';

export async function* compression({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const payloads = {
    'JSON: the lockfile, without spaces': Buffer.from(
      JSON.stringify(JSON.parse(readFileSync('package-lock.json', 'utf8'))),
    ),
    'text: a page of the manual': readFileSync('docs/reference/locks.md'),
    'random bytes': randomBytes(100_000),
  };
  const rounds = quick ? 1 : 5;
  for (const [name, payload] of Object.entries(payloads)) {
    const [off, on]: [Cost[], Cost[]] = [[], []];
    for (let i = 0; i < rounds; i++) {
      off.push(await transfer(payload, false));
      on.push(await transfer(payload, true));
    }
    const cpu = (costs: Cost[]): string =>
      median(sorted(costs.map(({ msPerMB }) => msPerMB))).toFixed(0);
    const saved = Math.round(100 - (100 * on[0]!.bytes) / off[0]!.bytes);
    yield {
      what: 'bytes saved; CPU time of both sides for 1 MB: with `compress`, without',
      on: `${name}; median of ${rounds}`,
      measured: `${saved} %; ${cpu(on)} ms, ${cpu(off)} ms`,
      target: '',
    };
  }
}

interface Cost {
  readonly bytes: number;
  readonly msPerMB: number;
}

async function transfer(payload: Uint8Array, compress: boolean): Promise<Cost> {
  const options = { bind: '127.0.0.1:0', secret: drawSecret(), compress };
  await using a = await joinCluster({ ...options, name: 'a' });
  await using b = await joinCluster({ ...options, name: 'b', seeds: [a.self.address] });
  a.receive('take', () => {});
  const before = process.cpuUsage();
  let sent = 0;
  for (; sent < 20e6; sent += payload.length) await b.send('a', 'take', payload);
  const { user, system } = process.cpuUsage(before);
  return { bytes: b.counters().host!.streamBytesOut, msPerMB: (1000 * (user + system)) / sent };
}
