/** Adapts V8 to an agent, which runs for a long time and is mostly idle. */
import { setFlagsFromString } from 'node:v8';

/** Call this once, after startup: modules load faster with V8's default settings. */
export function tuneV8(): void {
  // The next start would reject code that was cached with other flags.
  process.getBuiltinModule('node:module').flushCompileCache?.(); // Bun and Deno may lack it.
  // By default, memory grows slowly to 8 MB above the real need. That looks like a memory leak and
  // could hide one. V8 also expects that a starting program soon needs four times as much.
  setFlagsFromString(`--heap-growing-percent=${GROWING_PERCENT}`);
  setFlagsFromString(`--incremental-marking-soft-trigger=${TRIGGER_PERCENT}`);
  for (const flag of lateOptimizationFlags(process.versions.v8)) setFlagsFromString(flag);
}

/**
 * By default, V8 optimizes so early that compiling takes a fifth of the CPU time of a burst of
 * gossip, and finishes when the burst is over. These thresholds are 20 to 30 times the defaults.
 * Only known versions get them, because V8 prints an error for a flag that it doesn't have.
 */
function lateOptimizationFlags(v8Version: string): string[] {
  if (!v8Version.startsWith('14.')) return []; // Node.js 26
  return ['--invocation-count-for-maglev=12000', '--invocation-count-for-turbofan=60000'];
}

/** Percent. V8 allows at least 8 MB. */
const GROWING_PERCENT = 10;
/** Percent of these 8 MB. Saves 4 MB of memory for some 50 ms of CPU per collection. */
const TRIGGER_PERCENT = 25;
