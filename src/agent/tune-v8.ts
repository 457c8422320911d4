/** Adapts V8 to an agent, which runs for a long time and is mostly idle. */
import { setFlagsFromString } from 'node:v8';

/** Call this once, after startup: modules load faster with V8's default settings. */
export function tuneV8(): void {
  // The next start would reject code that was cached with other flags.
  (process.getBuiltinModule('node:module') as { flushCompileCache?(): void }).flushCompileCache?.();
  // By default, memory grows slowly to 8 MB above the real need. That looks like a memory leak and
  // could hide one. V8 also expects that a starting program soon needs four times as much.
  setFlagsFromString(`--heap-growing-percent=${GROWING_PERCENT}`);
  setFlagsFromString(`--incremental-marking-soft-trigger=${TRIGGER_PERCENT}`);
  // Node.js 20 optimizes so early that compiling takes a fifth of the CPU time of a burst of
  // gossip, and finishes when the burst is over. Later versions don't have this flag.
  if (process.versions.v8.startsWith('11.3.'))
    setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET_BYTES}`);
}

/** Percent. V8 allows at least 8 MB. */
const GROWING_PERCENT = 10;
/** Percent of these 8 MB. Saves 4 MB of memory for some 50 ms of CPU per collection. */
const TRIGGER_PERCENT = 25;
/** Bytecode that a function runs before V8 considers optimizing it: 30 times the default. */
const INTERRUPT_BUDGET_BYTES = 2_000_000;
