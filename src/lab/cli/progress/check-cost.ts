/** Says in advance how long runs will take. */
import type { Command } from 'commander';
import { writeError } from '../../../cli/output.ts';
import type { Language } from '../../../cli/text/language.ts';
import { fittingRuns } from '../../pool/memory.ts';
import type { RunCost } from '../../runner/run-cost.ts';
import { PROGRESS_TEXTS, type Remedy } from '../text/progress-texts.ts';

/** A shorter time is not announced. */
const ANNOUNCED_MS = 5000;
/** A shorter time needs no advice. */
const LONG_MS = 60_000;
/** Earlier runs are slow, because Node.js compiles the code. */
const WARM_UP_MS = 1000;
/** Evens out pauses for garbage collection. */
const SAMPLE_MS = 1000;
/** A slower sample ran code that Node.js had not compiled yet. */
const PACE_MAX = 1.5;

/** Checks the memory of a single run, and announces its predicted time. */
export function checkCost(command: Command, run: RunCost): void {
  fittingRuns(run, true);
  announceTime(command.opts<{ lang: Language }>().lang, run.ms, 1);
}

export function announceTime(
  lang: Language,
  ms: number,
  cores: number,
  remedy: Remedy = 'smaller',
): void {
  if (ms < ANNOUNCED_MS) return;
  const { estimate, remedies } = PROGRESS_TEXTS[lang];
  if (process.stderr.isTTY) process.stderr.write('\r\u001B[K'); // Removes a progress bar.
  writeError(estimate(ms, cores) + (ms < LONG_MS ? '' : remedies[remedy]));
}

/**
 * Announces the remaining time once: when short runs have shown the pace of this machine, or when
 * a long run begins. Call the result when a run begins, and what that returns when it ends.
 */
export function forecast(
  totalMs: number,
  announce: (leftMs: number) => void,
): (predictedMs: number) => () => void {
  const warmMs = performance.now() + WARM_UP_MS;
  const sample = { predictedMs: 0, takenMs: 0 };
  let leftMs = totalMs;
  let isAnnounced = false;
  return (predictedMs) => {
    const hasPace = sample.takenMs > SAMPLE_MS;
    if (!isAnnounced && (hasPace || predictedMs > ANNOUNCED_MS)) {
      isAnnounced = true;
      announce(leftMs * (hasPace ? Math.min(sample.takenMs / sample.predictedMs, PACE_MAX) : 1));
    }
    const startMs = performance.now();
    return () => {
      leftMs -= predictedMs;
      if (startMs < warmMs) return;
      sample.predictedMs += predictedMs;
      sample.takenMs += performance.now() - startMs;
    };
  };
}
