/** Checks what `lock-counter.mjs` has logged, by the machine's clock and without the library. */
import type { Entry } from '../recipes/history.ts';

interface Call {
  /** The highest value whose call had resolved when this one got the lock. */
  floor?: number;
  read?: number;
  wasPaused?: boolean;
}

export const NO_LOSSES = { staleReads: [], repeatedWrites: [] };

/**
 * A pause can begin just after a grant, and the holder then reads without a lease. That is excused
 * if its call rejects.
 */
export function lossesOf(entries: readonly Entry[]): Record<keyof typeof NO_LOSSES, string[]> {
  const open = new Map<number, Call>();
  const stale = new Map<Call, string>();
  const written = new Set<number>();
  const repeatedWrites: string[] = [];
  let highest = 0;
  for (const { atMs, pid, text } of entries) {
    const call = open.getOrInsert(pid, {});
    const who = `${atMs.toFixed()} ${pid}`;
    if (text === 'gets SIGSTOP') call.wasPaused = true;
    else if (text === 'holds') call.floor = highest;
    else if (text.startsWith('reads ')) {
      call.read = Number(text.split(' ')[1]);
      if (!(call.read >= call.floor!)) stale.set(call, `${who} ${text} after ${call.floor}`);
    } else if (text === 'resolves') {
      const value = call.read! + 1;
      if (written.has(value)) repeatedWrites.push(`${who} writes ${value} again`);
      written.add(value);
      highest = Math.max(highest, value);
      open.delete(pid);
    } else if (text.startsWith('rejects ')) {
      if (call.wasPaused === true) stale.delete(call);
      open.delete(pid);
    }
  }
  return { staleReads: [...stale.values()], repeatedWrites };
}

/** Counts the rejected calls by their error codes. */
export function rejectionsOf(entries: readonly Entry[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { text } of entries) {
    const code = /^rejects with (\S+)/.exec(text)?.[1];
    if (code !== undefined) counts[code] = (counts[code] ?? 0) + 1;
  }
  return counts;
}

/** Returns a line for each fault, with the longest time in which no call resolved. */
export function gapsOf(entries: readonly Entry[]): string[] {
  const faults: { text: string; gapMs: number }[] = [];
  let lastMs = Infinity;
  for (const { atMs, text } of entries) {
    if (text.startsWith('fault: ')) faults.push({ text, gapMs: 0 });
    if (text !== 'resolves') continue;
    const fault = faults.at(-1);
    if (fault !== undefined) fault.gapMs = Math.max(fault.gapMs, atMs - lastMs);
    lastMs = atMs;
  }
  return faults.map(({ text, gapMs }) => `${(gapMs / 1000).toFixed(1).padStart(6)} s  ${text}`);
}
