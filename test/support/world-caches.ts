import { vi } from 'vitest';
import { SILENT } from '../../src/core/logger.ts';
import type { CacheOptions, DiscoveryOptions } from '../../src/entries/hearsay.ts';
import { worldCluster } from './world-cluster.ts';

export const KEYS = Array.from({ length: 20 }, (_, i) => `key${i}`);

/** Three members with a cache, and `d`, which has not opened it. */
export async function caches(options?: CacheOptions, joining: DiscoveryOptions = {}) {
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  const all = await worldCluster(['a', 'b', 'c', 'd'], { logger, ...joining });
  const open = (name: 'a' | 'b' | 'c') => all.nodes[name].cache('x', options);
  const [a, b, c] = [open('a'), open('b'), open('c')];
  await all.world.run(1000);
  const slowly = (name: string, value: unknown, ms = 500) =>
    vi.fn<() => unknown>(async () => (await all.sleep(name, ms), value));
  const fill = (value: unknown) =>
    all.settle(...[a, b, c].flatMap((one) => KEYS.map((key) => one.getOrLoad(key, () => value))));
  return { ...all, a, b, c, slowly, fill, warnings };
}

/** The members `n0`, `n1` and so on, of which the first `users` have a cache. */
export async function cacheFleet(size: number, users = size) {
  const names = Array.from({ length: size }, (_, i) => `n${i}`);
  const all = await worldCluster(names, { logger: SILENT });
  const opened = names.slice(0, users).map((name) => all.nodes[name]!.cache('x'));
  await all.world.run(3000);
  return { ...all, names, caches: opened };
}
