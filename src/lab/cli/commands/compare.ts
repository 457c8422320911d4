import type { Command } from 'commander';
import {
  COMPARED_DESIGNS,
  COMPARISON_DEFAULTS,
  planComparison,
} from '../../sweep/compare-systems.ts';
import type { SweepParameter, SweepPlan, SweepValue } from '../../sweep/sweep-plan.ts';
import { seedsOf } from '../../runner/plan.ts';
import type { PlanFlags } from '../runner/run-plan.ts';
import { readScenarioFile } from '../scenario/scenario-file.ts';
import { addRunsFlags, givenParameters, planRuns } from '../scenario/scenario-runs.ts';
import { runScenarios, withOwnValue } from '../scenario/scenario-runs.ts';
import { printSweep } from './sweep.ts';
import { ownDesign } from '../own/loaded-design.ts';

const HELP = `
Without a file, this runs the standard comparison: crashes, joins, traffic,
held-back messages and a partition. The default 3 runs take a few minutes; raise
--runs to tell close results apart. Each cluster warms up for 3 minutes of
simulated time, plus up to 30 s depending on the seed. Traffic is measured at
every cluster size, and everything else only at the middle size.

With a file, each protocol runs that scenario, as in \`hearsay sim sweep\`.
Failed checks are reported as results, so the exit code stays 0.

Examples:
  hearsay sim compare --chart designs.png --report designs.html
  hearsay sim compare --design hearsay,serf --nodes 50 --loss 0,10%
  hearsay sim compare --design ./agent.mjs
  hearsay sim compare crash.yaml --nodes 10,30,100`;

export function registerCompare(sim: Command): void {
  const command = sim
    .command('compare')
    .description('compare hearsay, Serf, Cassandra, Redis and others');
  addRunsFlags(command, {})
    .addHelpText('after', HELP)
    .action(async (file: string | undefined) => {
      const vary = givenParameters(command);
      const plan =
        file === undefined
          ? planStandard(command, vary)
          : readScenarioFile(command, file, (data) => planRuns(command, data, withDesigns(vary)));
      await printSweep(command, await runScenarios(command, plan));
    });
}

function withDesigns(vary: readonly SweepParameter[]): readonly SweepParameter[] {
  if (vary.some(({ name }) => name === 'design')) return vary;
  const design = { name: 'design', values: COMPARED_DESIGNS };
  return [...vary.slice(0, 1), design, ...vary.slice(1)];
}

function planStandard(command: Command, vary: readonly SweepParameter[]): SweepPlan {
  const { runs = COMPARISON_DEFAULTS.runs, seed } = command.opts<PlanFlags>();
  const valuesOf = (wanted: string): readonly SweepValue[] | undefined =>
    vary.findLast(({ name }) => name === wanted)?.values;
  const own = ownDesign();
  own?.requireMembers();
  return planComparison({
    own,
    designs: withOwnValue({ name: 'design', values: valuesOf('design') ?? COMPARED_DESIGNS })
      .values,
    sizes: valuesOf('nodes') ?? COMPARISON_DEFAULTS.nodes,
    seeds: seedsOf(seed, runs),
    parameters: vary.filter(({ name }) => name !== 'nodes' && name !== 'design'),
  });
}
