import { setTimeout } from 'node:timers/promises';
import type { Io, Signal } from '../cluster/io.ts';
import { joinCluster } from './join-cluster.ts';

/**
 * Returns an {@link Io} backed by the real network, for programs that also run in simulated worlds.
 */
export function liveIo(name: string, { signal }: { readonly signal?: Signal } = {}): Io {
  return {
    name,
    joinCluster,
    now: () => performance.now(),
    sleep: async (ms) => setTimeout(ms),
    random: () => Math.random(),
    signal: signal ?? new AbortController().signal,
    external: async (promise) => promise,
    log: (text) => void process.stdout.write(`${text}\n`),
  };
}
