/** Options that several commands of `sim` have. */
import { Option } from 'commander';
import { integerBetween, listOf, parseFraction } from '../../cli/flags.ts';

/** Ten thousand nodes that know each other have 10^8 entries: the memory of a large machine. */
export const NODES_MAX = 10_000;
const RUNS_MAX = 100_000;
/** Further runs use the seeds after it. */
export const SEED_MAX = Number.MAX_SAFE_INTEGER - RUNS_MAX;

export function lossOption(description = 'packets lost, such as 0.05 or 5%'): Option {
  return new Option('--loss <p,…>', description).argParser(listOf(parseFraction)).default([0], '0');
}

export function nodesOption(description: string, min = 1, max = NODES_MAX): Option {
  return new Option('--nodes <n,…>', description).argParser(listOf(integerBetween(min, max)));
}

export function seedOption(seedMax = SEED_MAX): Option {
  const description = 'random seed; equal seeds give equal runs';
  return new Option('--seed <s>', description).argParser(integerBetween(0, seedMax)).default(1);
}

export function runsOption(description = 'number of runs, with seeds s, s+1, …'): Option {
  return new Option('--runs <r>', description).argParser(integerBetween(1, RUNS_MAX));
}

/** The seeds of the runs. */
export function seedsOf(first: number, runs: number): number[] {
  return Array.from({ length: runs }, (_, run) => first + run);
}
