import type { Command } from 'commander';
import { COMPARED_DESIGNS, planComparison } from '../../sweep/compare-systems.ts';
import type { SweepParameter, SweepPlan, SweepValue } from '../../sweep/sweep-plan.ts';
import { exitWithUsageError } from '../../../cli/flags.ts';
import {
  addSweepFlags,
  planSweepOf,
  SCENARIO_FILE,
  varyOption,
  withOwnValue,
  type SweepFlags,
} from './sweep.ts';
import { seedsOf } from '../flags.ts';
import { ownDesign } from '../own/loaded-design.ts';

/** Enough for medians, in one or two minutes. */
const RUNS_DEFAULT = 3;
const SIZES_DEFAULT = [10, 30, 100];

const HELP = `
Without a file, this is a standard comparison: crashes, joins, traffic,
overloaded members and a partition. It takes one or two minutes, with --runs ${RUNS_DEFAULT}.
--vary chooses from nodes and design. Traffic is measured with each number of
nodes, the rest only with the middle one.

With a file, each protocol runs this scenario, or those of --vary design=…. With
--vary, also with each combination of the values, as in \`hearsay sim sweep\`.
Violated checks are a result of the comparison: the exit code stays 0.

Examples:
  hearsay sim compare
  hearsay sim compare --vary design=hearsay,serf --vary nodes=50
  hearsay sim compare --design ./agent.mjs
  hearsay sim compare --chart designs.png --report designs.html
  hearsay sim compare crash.yaml
  hearsay sim compare crash.yaml --vary design=hearsay,cassandra
  hearsay sim compare crash.yaml --vary nodes=10,30,100 --report designs.html`;

export function registerCompare(sim: Command): void {
  const command = sim
    .command('compare')
    .description('compare the protocols of known systems')
    .argument('[file]', SCENARIO_FILE)
    .addOption(varyOption().default([], 'none'));
  addSweepFlags(command, (file: string | undefined, flags) => {
    if (file === undefined) return planStandard(command, flags);
    return planSweepOf(command, file, withDesigns(flags.vary), flags);
  }).addHelpText('after', HELP);
}

function withDesigns(vary: readonly SweepParameter[]): readonly SweepParameter[] {
  if (vary.some(({ name }) => name === 'design')) return vary;
  const design = { name: 'design', values: COMPARED_DESIGNS };
  // Charts have a line for each value of the second parameter.
  return [...vary.slice(0, 1), design, ...vary.slice(1)];
}

function planStandard(command: Command, { runs, seed, vary }: SweepFlags): SweepPlan {
  const other = vary.find(({ name }) => name !== 'nodes' && name !== 'design');
  if (other !== undefined)
    exitWithUsageError(command, '--vary', `${other.name} needs a scenario file`);
  const valuesOf = (wanted: string): readonly SweepValue[] | undefined =>
    vary.findLast(({ name }) => name === wanted)?.values;
  const isDefault = command.getOptionValueSource('runs') === 'default';
  const own = ownDesign();
  own?.requireMembers();
  return planComparison({
    own,
    designs: withOwnValue({ name: 'design', values: valuesOf('design') ?? COMPARED_DESIGNS })
      .values,
    sizes: valuesOf('nodes') ?? SIZES_DEFAULT,
    seeds: seedsOf(seed, isDefault ? RUNS_DEFAULT : runs),
  });
}
