import { median, sorted } from '../basics/statistics.ts';
import { askedClicks } from './chosen-clicks.ts';
import { advanceToEnd } from './run-end.ts';
import { PlaygroundRun } from './run.ts';
import type { PlaygroundSettings, Question } from './settings.ts';

/** How long it takes until all running nodes know, over many runs. */
export interface SurveyResult {
  readonly question: Question;
  readonly nodes: number;
  readonly runs: number;
  /** Number of runs in which all knew at the end. */
  readonly completeRuns: number;
  /** Median of the complete runs; undefined if there is none. */
  readonly medianMs: number | undefined;
  /** The longest of them. */
  readonly worstMs: number | undefined;
  /** Number of nodes that never knew, in the worst run. */
  readonly missedMax: number;
  /** Number of runs in which a running node was suspected. */
  readonly falseSuspicions: number;
  /** Sent by a node until all knew, on average over all runs. */
  readonly messagesPerNode: number;
  readonly bytesPerNode: number;
}

/** Answers a question by many runs, one round at each call of `step`. */
export class Survey {
  readonly settings: PlaygroundSettings;
  readonly runs: number;
  readonly #times: number[] = [];
  #rounds: Generator<number, void> | undefined;
  #done = 0;
  #missedMax = 0;
  #falseSuspicions = 0;
  #messages = 0;
  #bytes = 0;

  /** @param runs their seeds are that of the settings and the following ones */
  constructor(settings: PlaygroundSettings, runs = runsFor(settings)) {
    this.settings = settings;
    this.runs = runs;
  }

  /** Number of runs so far. */
  get done(): number {
    return this.#done;
  }

  get isDone(): boolean {
    return this.#done === this.runs;
  }

  /** Returns the simulated milliseconds of the current run; undefined if this step has ended it. */
  step(): number | undefined {
    this.#rounds ??= this.#simulateRun();
    const { done, value } = this.#rounds.next();
    if (done !== true) return value;
    this.#rounds = undefined;
    return undefined;
  }

  *#simulateRun(): Generator<number, void> {
    const { intervalMs, nodes, question } = this.settings;
    const seed = this.settings.seed + this.#done;
    const clicks = askedClicks(this.settings);
    const startMs = clicks[0]?.atMs ?? 0;
    const run = new PlaygroundRun({ ...this.settings, seed }, clicks);
    for (let atMs = intervalMs; atMs < startMs; atMs += intervalMs) {
      run.advanceTo(atMs);
      yield atMs;
    }
    run.advanceTo(startMs);
    const before = { ...run.counters };
    while (run.allKnowSinceMs === undefined && advanceToEnd(run, intervalMs)) yield run.elapsedMs;
    this.#countTraffic(before, -1);
    this.#countTraffic(run.counters, 1);
    this.#done++;
    if (run.hasFalseSuspicion) this.#falseSuspicions++;
    if (run.allKnowSinceMs !== undefined) {
      this.#times.push(run.allKnowSinceMs - startMs);
      return;
    }
    const running = question === 'news' ? nodes : nodes - 1;
    this.#missedMax = Math.max(this.#missedMax, running - run.knownAt(run.elapsedMs));
  }

  #countTraffic(counters: PlaygroundRun['counters'], factor: 1 | -1): void {
    this.#messages += factor * (counters.packets + counters.streamMessages);
    this.#bytes += factor * counters.bytes;
  }

  get result(): SurveyResult {
    const times = sorted(this.#times);
    const nodeRuns = this.#done * this.settings.nodes;
    return {
      question: this.settings.question,
      nodes: this.settings.nodes,
      runs: this.#done,
      completeRuns: times.length,
      medianMs: times.length === 0 ? undefined : median(times),
      worstMs: times.at(-1),
      missedMax: this.#missedMax,
      falseSuspicions: this.#falseSuspicions,
      messagesPerNode: this.#messages / nodeRuns,
      bytesPerNode: this.#bytes / nodeRuns,
    };
  }
}

/** 100 runs, or fewer of a large cluster, so that they take seconds. */
function runsFor({ nodes, question }: PlaygroundSettings): number {
  const nodeRuns = question === 'news' ? 200_000 : 1000;
  return Math.max(5, Math.min(100, Math.floor(nodeRuns / nodes)));
}
