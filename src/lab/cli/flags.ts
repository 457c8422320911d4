/** Options of `sim converge` and `sim detect`. */
import { Option, type Command } from 'commander';
import { DESIGN_NAMES } from '../membership/trial.ts';
import { parseFraction, integerBetween } from '../../cli/flags.ts';
import { designOption } from './commands/design-option.ts';

export interface CommonFlags {
  readonly design: (typeof DESIGN_NAMES)[number];
  readonly nodes?: number;
  readonly loss: number;
  readonly seed: number;
  readonly runs?: number;
  readonly json?: boolean;
}

/** Ten thousand nodes that know each other have 10^8 entries: the memory of a large machine. */
export const NODES_MAX = 10_000;
export const RUNS_MAX = 100_000;
/** Further runs use the seeds after it. */
export const SEED_MAX = Number.MAX_SAFE_INTEGER - RUNS_MAX;

export function addCommonFlags(command: Command): Command {
  return command
    .addOption(
      designOption('protocol to test: hearsay is that of this library', DESIGN_NAMES).default(
        'heartbeat',
      ),
    )
    .addOption(new Option('--nodes <n>', 'cluster size').argParser(integerBetween(1, NODES_MAX)))
    .addOption(
      new Option('--loss <p>', 'fraction of packets lost, 0 to below 1')
        .argParser(parseFraction)
        .default(0),
    )
    .addOption(
      new Option('--seed <s>', 'random seed; equal seeds give equal runs')
        .argParser(integerBetween(0, SEED_MAX))
        .default(1),
    )
    .addOption(
      new Option('--runs <r>', 'number of runs, with seeds s, s+1, …').argParser(
        integerBetween(1, RUNS_MAX),
      ),
    )
    .option('--json', 'print JSON: one object, or an array with --runs');
}
