/** Simulated members for tests of `runOnce`. */
import { vi } from 'vitest';
import { worldCluster } from './world-cluster.ts';

export const voters = ['a', 'b', 'c'];

export async function four(options = {}, worldOptions = {}) {
  const all = await worldCluster(['a', 'b', 'c', 'd'], options, worldOptions);
  const run = vi.fn<() => unknown>();
  const due = Math.floor(all.nodes.a.wallMs);
  const call = (name: keyof typeof all.nodes, changes = {}, key = 'job') =>
    all.nodes[name].runOnce(key, { due, voters, ...changes }, run);
  return { ...all, run, due, call };
}
