/** Simulated instances of a service, and their callers. */
import { worldCluster } from '../support/world-cluster.ts';
import type { ServeOptions } from '../../src/features/services/api/servers.ts';

export const LONG = { timeoutMs: 120_000 };

/** `g` and `h` call the workers, whose service `work` takes as long as its payload says. */
export async function fleet<N extends string>(workers: readonly N[], options: ServeOptions = {}) {
  const all = await worldCluster(['g', 'h', ...workers], { leaveTimeoutMs: 60_000 });
  const { nodes, sleep, world } = all;
  const starts: { readonly name: string; readonly atMs: number; readonly ms: number }[] = [];
  const peak = { running: 0 };
  const serve = (name: N, own = options) => {
    let running = 0;
    const work = async ({ payload: ms }: { payload: number }): Promise<string> => {
      if (ms < 0) throw new Error('bad input');
      starts.push({ name, atMs: world.elapsedMs, ms });
      peak.running = Math.max(peak.running, ++running);
      await sleep(name, ms);
      running--;
      return name;
    };
    return nodes[name].services.serve('work', work, own);
  };
  const offers = Object.fromEntries(workers.map((name) => [name, serve(name)]));
  await world.run(1000);
  const send = (ms: number, own: object = LONG) => nodes.g.services.send<string>('work', ms, own);
  const many = (count: number, ms: number, own?: object) =>
    Array.from({ length: count }, () => send(ms, own));
  /** Resolves to the results or the codes, and the time that they took. */
  const timed = async (...calls: Promise<unknown>[]) => {
    const startMs = world.elapsedMs;
    return { results: await all.settle(...calls), ms: world.elapsedMs - startMs };
  };
  return { ...all, many, offers, peak, send, serve, starts, timed };
}

export function tally(values: readonly unknown[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const value of values) counts[String(value)] = (counts[String(value)] ?? 0) + 1;
  return counts;
}
