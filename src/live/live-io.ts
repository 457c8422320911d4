import { setTimeout } from 'node:timers/promises';
import type { Io } from '../cluster/io.ts';
import { joinCluster } from './join-cluster.ts';

/** Returns the {@link Io} of a real network, for a program that also runs in simulated worlds. */
export function liveIo(name: string, { signal }: { readonly signal?: AbortSignal } = {}): Io {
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
