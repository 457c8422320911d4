/** Refuses runs that do not fit into memory, and says first if they take long. */
import { getHeapStatistics } from 'node:v8';
import type { Command } from 'commander';
import { exitWithUsageError } from '../../cli/flags.ts';
import { writeError } from '../../cli/output.ts';
import type { Language } from '../../cli/text/language.ts';
import type { RunCost } from '../pool/run-cost.ts';
import { PROGRESS_TEXTS, type Remedy } from './text/progress-texts.ts';

/** A shorter time is not announced. */
const ANNOUNCED_MS = 5000;
/** A shorter time needs no advice. */
const LONG_MS = 60_000;
/** Earlier runs are slow, because Node.js compiles the code. */
const WARM_UP_MS = 1000;
/** Evens out pauses for garbage collection. */
const SAMPLE_MS = 1000;
/** A longer silence would look like a hang. */
const AWAITED_MS_MAX = 10_000;

/** Checks a single run, and announces its predicted time. */
export function checkCost(command: Command, run: RunCost): void {
  checkRuns(command, [run]);
  announceTime(command.opts<{ lang: Language }>().lang, run.ms, 1);
}

/** Checks the memory of runs that this thread computes one after another. */
export function checkRuns(command: Command, runs: readonly Pick<RunCost, 'bytes'>[]): void {
  const peak = runs.reduce((most, { bytes }) => Math.max(most, bytes), 0);
  checkMemory(command, peak);
  checkHeap(command, peak);
}

/** Returns how many workers have the memory for a run each. */
export function fittingWorkers(command: Command, neededBytes: number, workers: number): number {
  const fitting = checkMemory(command, neededBytes);
  // Workers get all free memory, unless this option overrides their limit.
  const options = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (/max.old.space.size/.test(options)) checkHeap(command, neededBytes);
  return Math.min(workers, fitting);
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

/** Announces the time of runs in this thread once, after the first have shown the pace. */
export class Forecast {
  readonly #lang: Language;
  readonly #startMs = performance.now();
  #lastMs = this.#startMs;
  #leftMs: number;
  #runningMs = 0;
  readonly #sample = { predictedMs: 0, takenMs: 0 };
  #isAnnounced = false;

  /** @param totalMs predicted time of all runs on a usual machine */
  constructor(lang: Language, totalMs: number) {
    this.#lang = lang;
    this.#leftMs = totalMs;
  }

  /** Takes the predicted time of the run that begins. A long run is not awaited. */
  beginRun(predictedMs: number): void {
    if (this.#isAnnounced) return;
    const [nowMs, sample] = [performance.now(), this.#sample];
    if (nowMs - this.#startMs > WARM_UP_MS) {
      sample.predictedMs += this.#runningMs;
      sample.takenMs += nowMs - this.#lastMs;
    }
    const pace = sample.predictedMs > 0 ? sample.takenMs / sample.predictedMs : 1;
    this.#isAnnounced = sample.takenMs > SAMPLE_MS || predictedMs * pace > AWAITED_MS_MAX;
    if (this.#isAnnounced) announceTime(this.#lang, this.#leftMs * pace, 1);
    this.#leftMs -= predictedMs;
    this.#runningMs = predictedMs;
    this.#lastMs = nowMs;
  }
}

/** Ends the program if a run needs more memory than is free. Returns how often it fits. */
export function checkMemory(command: Command, neededBytes: number): number {
  const available = process.availableMemory();
  if (neededBytes <= available) return Math.floor(available / neededBytes);
  return refuse(command, neededBytes, `${gigabytes(available)} are free`);
}

function checkHeap(command: Command, neededBytes: number): void {
  const limit = getHeapStatistics().heap_size_limit;
  if (neededBytes <= limit) return;
  const option = `NODE_OPTIONS=--max-old-space-size=${Math.ceil(neededBytes / 1e9) * 1024}`;
  refuse(command, neededBytes, `Node.js allows ${gigabytes(limit)}: set ${option}`);
}

function refuse(command: Command, neededBytes: number, why: string): never {
  const size = command.name() === 'sync' ? '--facts' : '--nodes';
  return exitWithUsageError(
    command,
    size,
    `this run needs ${gigabytes(neededBytes)} of memory, ${why}`,
  );
}

function gigabytes(bytes: number): string {
  return `${(bytes / 1e9).toFixed(1)} GB`;
}
