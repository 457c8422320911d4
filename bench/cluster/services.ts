/** Services on real sockets, in one process: the news of a failed check, and picks by load. */
import { setTimeout as sleep } from 'node:timers/promises';
import { SILENT } from '../../src/core/logger.ts';
import { joinCluster, type Cluster } from '../../src/entries/hearsay.ts';
import { median, quantile, sorted } from '../../src/lab/statistics.ts';
import { drawSecret } from '../../src/live/net/secret.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';

const MEMBERS = 20;
const INTERVAL_MS = 500;
/** Time for a request at each instance. */
const WORK_MS = [50, 5, 5, 5, 5];

export async function* services({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const secret = drawSecret();
  const nodes: Cluster[] = [];
  try {
    for (let i = 0; i < MEMBERS; i++) {
      const seeds = nodes.slice(0, 1).map(({ self }) => self.address);
      nodes.push(
        await joinCluster({ name: `n${i}`, bind: '127.0.0.1:0', secret, seeds, logger: SILENT }),
      );
    }
    yield await failedChecks(nodes, quick ? 3 : MEMBERS);
    for (const busy of [0.3, 0.6, 0.9]) yield await picks(nodes, busy, quick ? 300 : 3000);
  } finally {
    await Promise.all(nodes.map(async (node) => node.leave()));
  }
}

/** The service breaks right after a check, which is the worst moment. */
async function failedChecks(nodes: readonly Cluster[], runs: number): Promise<Measurement> {
  const times: number[] = [];
  for (const node of nodes.slice(0, runs)) {
    let [isUp, passedMs] = [true, 0];
    const check = (): boolean => {
      if (isUp) passedMs = performance.now();
      return isUp;
    };
    const offer = node.services.offer('checked', { port: 80, check, intervalMs: INTERVAL_MS });
    await untilListed(nodes, 'checked', 1);
    isUp = false;
    await untilListed(nodes, 'checked', 0);
    times.push(performance.now() - passedMs);
    offer.withdraw();
  }
  return {
    what: 'from the last passed check until no member lists the instance, median and worst',
    on: `${MEMBERS} encrypted members, a check every ${INTERVAL_MS} ms, ${runs} times`,
    measured: `${count(median(sorted(times)))} ms, ${count(Math.max(...times))} ms`,
    target: `≤ ${INTERVAL_MS + 100} ms`,
    met: Math.max(...times) <= INTERVAL_MS + 100,
  };
}

/** @param busy share of its time that the slow instance works with random picks */
async function picks(
  nodes: readonly Cluster[],
  busy: number,
  requests: number,
): Promise<Measurement> {
  const gapMs = WORK_MS[0]! / busy / WORK_MS.length;
  const p99Of = async (reports: boolean): Promise<number> => {
    const name = `work-${busy}-${reports}`;
    for (const [i, workMs] of WORK_MS.entries()) serve(nodes[i]!, name, workMs, reports);
    await untilListed(nodes, name, WORK_MS.length);
    const calls: Promise<number>[] = [];
    for (let dueMs = performance.now(); calls.length < requests;) {
      dueMs -= gapMs * Math.log(1 - Math.random());
      await sleep(Math.max(0, dueMs - performance.now()));
      const client = nodes.at(-1 - (calls.length % 10))!;
      const startMs = performance.now();
      const reply = client.send(client.services.pick(name)!.member, name, 0, { timeoutMs: 60_000 });
      calls.push(reply.then(() => performance.now() - startMs));
    }
    return quantile(sorted(await Promise.all(calls)), 0.99);
  };
  const [byLoad, atRandom] = await Promise.all([p99Of(true), p99Of(false)]);
  return {
    what: 'p99 of requests, one of five instances ten times slower: picks by load, at random',
    on: `${count(requests)} requests; random picks keep the slow one ${busy * 100} % busy`,
    measured: `${count(byLoad)} ms, ${count(atRandom)} ms: ${(byLoad / atRandom).toFixed(2)} ×`,
    target: '≤ 0.5 ×',
    met: byLoad <= atRandom / 2,
  };
}

/** Works on one request at a time. Its load is the moving mean of its response times. */
function serve(node: Cluster, name: string, workMs: number, reports: boolean): void {
  const offer = node.services.offer(name, { port: 80 });
  let queue = Promise.resolve();
  let meanMs = 0;
  node.receive(name, async () => {
    const startMs = performance.now();
    await (queue = queue.then(async () => sleep(workMs)));
    meanMs += (performance.now() - startMs - meanMs) / 10;
    if (reports) offer.setLoad(meanMs);
  });
}

async function untilListed(nodes: readonly Cluster[], name: string, size: number): Promise<void> {
  const waits = nodes.map(async (node) => {
    for await (const { length } of node.services.watch(name)) if (length === size) return;
  });
  await Promise.all(waits);
}
