/** Four processes with express-rate-limit and the default options of the store. */
import { randomUUID } from 'node:crypto';
import { quantile, sorted } from '../../src/entries/lab.ts';
import { pause } from '../support/live-agents.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { ServerProcesses } from './server-processes.ts';

export async function* rateLimits({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const processes = new ServerProcesses('rate-limit-server.js', String(LIMIT));
  try {
    const urls: string[] = [];
    while (urls.length < SERVERS) urls.push((await processes.start()).url);
    await pause(2000);
    for (const rate of [100, 500, Infinity]) yield await overshoot(urls, rate, quick ? 2 : 20);
    yield await flood(urls[0]!, quick ? 100_000 : 1_000_000);
  } finally {
    await processes.killAll();
  }
}

async function overshoot(urls: string[], perSecond: number, runs: number): Promise<Measurement> {
  const bound = Math.min((SERVERS - 1) * LIMIT, (perSecond * LAG_MS) / 1000);
  const extras: number[] = [];
  while (extras.length < runs) {
    await pause(Math.random() * LAG_MS); // Varies the time since the last sync.
    extras.push((await allowedRequests(urls, perSecond, LIMIT + 2 * bound)) - LIMIT);
  }
  const rate = perSecond === Infinity ? 'all at once' : `${perSecond} requests/s`;
  return {
    what: 'requests of one client allowed beyond the limit, median and maximum',
    on: `${SERVERS} processes in turn, limit ${LIMIT}, ${rate}, ${runs} runs`,
    measured: `${count(quantile(sorted(extras), 0.5))}, ${Math.max(...extras)}`,
    target: `0 to ${bound}`,
    met: extras.every((extra) => extra >= 0 && extra <= bound),
  };
}

async function allowedRequests(urls: string[], perSecond: number, total: number): Promise<number> {
  const key = randomUUID();
  const requests = Array.from({ length: total }, async (_, i) => {
    await pause((i * 1000) / perSecond);
    const response = await fetch(`${urls[i % SERVERS]}/hit/${key}`);
    await response.text();
    return response.ok;
  });
  return (await Promise.all(requests)).filter(Boolean).length;
}

async function flood(url: string, keys: number): Promise<Measurement> {
  const usage = async () => (await (await fetch(`${url}/usage`)).json()) as [number, number];
  const [heapBefore, sentBefore] = await usage();
  const begunMs = performance.now();
  for (let done = 0; done < keys; done += 500) await fetch(`${url}/flood/500`);
  const tookMs = performance.now() - begunMs;
  const [heap, sent] = await usage();
  const kBPerSecond = (sent - sentBefore) / (SERVERS - 1) / tookMs;
  return {
    what: 'flood of new keys at one store: growth of its heap, traffic to each other store',
    on: `${SERVERS} processes, ${count(keys)} keys, ${count((keys / tookMs) * 1000)}/s`,
    measured: `${count((heap - heapBefore) / 1e6)} MB, ${count(kBPerSecond)} kB/s`,
    target: '–',
  };
}

const SERVERS = 4;
const LIMIT = 100;
/** The default `syncMs`, and 10 ms for a message on loopback. */
const LAG_MS = 110;
