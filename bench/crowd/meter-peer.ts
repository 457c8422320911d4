/** Preloaded into a process. Reports its longest event-loop stall between two messages. */
import { readFileSync } from 'node:fs';

export interface Stall {
  readonly wallMs: number;
  /** CPU time of the main thread. Unlike `wallMs`, it doesn't grow on a busy machine. */
  readonly cpuMs: number;
}

/** A stall is overstated by at most this. */
const TICK_MS = 10;

function readClocks(): Stall {
  const cpuNs = Number.parseInt(readFileSync('/proc/thread-self/schedstat', 'latin1'));
  return { wallMs: performance.now(), cpuMs: cpuNs / 1e6 };
}

process.on('disconnect', () => process.exit());
process.once('message', () => {
  const longest = { wallMs: 0, cpuMs: 0 };
  let last = readClocks();
  const timer = setInterval(() => {
    const now = readClocks();
    longest.wallMs = Math.max(longest.wallMs, now.wallMs - last.wallMs);
    longest.cpuMs = Math.max(longest.cpuMs, now.cpuMs - last.cpuMs);
    last = now;
  }, TICK_MS);
  process.once('message', () => {
    clearInterval(timer);
    process.send!(longest);
  });
  process.send!('started');
});
