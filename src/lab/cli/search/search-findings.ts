/** What the searches of built-in protocols and of users' files have in common. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import type { Command } from 'commander';
import { exitWithUsageError } from '../../../cli/flags.ts';
import type { Violation } from '../../../sim/checkers/checker.ts';
import { recordReplay } from '../../../sim/scenario/replay.ts';
import { nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import type { SearchCoverage } from '../../verify/search/search-coverage.ts';
import type { ShrinkOptions, Shrunk } from '../../verify/search/shrink.ts';
import type { Progress } from '../progress/progress.ts';
import type { OutputFlags } from '../runner/result-files.ts';

export interface SearchFlags extends OutputFlags {
  readonly seeds: number;
  readonly from: number;
  readonly nodes?: number;
  readonly design: string;
  /** The name of a set, or a list of faults for a user's file. */
  readonly faults: string | readonly string[];
  readonly out: string;
  readonly shrinkRuns: number;
  readonly first?: boolean;
  readonly strict?: boolean;
  /** In seconds. */
  readonly settle: number;
}

export interface SearchResult {
  readonly found: readonly SavedFinding[];
  readonly coverage: SearchCoverage;
  /** Number of seeds that ran. */
  readonly seeds: number;
  /** For a user's file: more JSON fields, and the text that replaces the coverage table. */
  readonly details?: object;
  readonly verdict?: string;
}

/** A violation or warning, with the size of its smallest scenario. */
export interface SavedFinding {
  readonly seed: number;
  readonly violation: Violation;
  readonly scenario: { readonly nodes: number; readonly faults: number; readonly untilMs: number };
  /** Number of scenarios tried to find the smallest one. */
  readonly shrinkRuns: number;
  readonly file: string;
  /** For a user's file: what happened, in sentences. */
  readonly story?: readonly string[];
}

export function shrinkOptions(flags: SearchFlags, seed: number, progress: Progress): ShrinkOptions {
  const runsMax = Math.max(1, flags.shrinkRuns); // The first run repeats the scenario.
  return {
    runsMax,
    onRun: (runs) => progress.update(() => progress.texts.reducing(seed, runs, runsMax)),
  };
}

/** Writes the file for `sim replay`. */
export function saveFinding(
  command: Command,
  { out }: SearchFlags,
  { outcome, runs, scenario, violation }: Shrunk,
  suffix = '',
): SavedFinding {
  const { design, faults, seed, untilMs } = scenario;
  const file = join(out, `${parse(design).name}-${seed}${suffix}.json`);
  try {
    mkdirSync(out, { recursive: true });
    writeFileSync(file, `${JSON.stringify(recordReplay(scenario, outcome), undefined, 2)}\n`);
  } catch (error) {
    exitWithUsageError(command, '--out', (error as Error).message);
  }
  const size = { nodes: nodesOf(scenario).length, faults: faults.length, untilMs };
  return { seed, violation, scenario: size, shrinkRuns: runs, file };
}
