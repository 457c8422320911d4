import type { Command } from 'commander';
import { loadCommands, underHeadings } from '../../../cli/load-commands.ts';
import type { CommandModules, RegisterCommand } from '../../../cli/load-commands.ts';
import { VIEWS } from '../experiments/views.ts';

const EXPERIMENTS = Object.entries(VIEWS).map(([name, load]) => {
  const register = async (): Promise<RegisterCommand> => {
    const { registerExperiment } = await import('../runner/experiment-command.ts');
    const { view } = await load();
    return (sim) => registerExperiment(sim, name, view);
  };
  return [name, register] as const;
});
const MAIN_COUNT = 4;

export const SIM_COMMANDS: CommandModules = underHeadings({
  'Start here:': { tour: async () => (await import('./tour.ts')).registerTour },
  'Main experiments:': {
    ...Object.fromEntries(EXPERIMENTS.slice(0, MAIN_COUNT)),
    compare: async () => (await import('./compare.ts')).registerCompare,
  },
  'More experiments:': Object.fromEntries(EXPERIMENTS.slice(MAIN_COUNT)),
  'Predict how your cluster will behave:': {
    advise: async () => (await import('./advise.ts')).registerAdvise,
    run: async () => (await import('./run.ts')).registerRun,
    show: async () => (await import('./show.ts')).registerShow,
    sweep: async () => (await import('./sweep.ts')).registerSweep,
  },
  'Find bugs:': {
    search: async () => (await import('./search.ts')).registerSearch,
    locks: async () => (await import('./locks.ts')).registerLocks,
    replay: async () => (await import('./replay.ts')).registerReplay,
  },
  'Tools:': {
    designs: async () => (await import('./designs.ts')).registerDesigns,
    merge: async () => (await import('./merge.ts')).registerMerge,
  },
});

const EXAMPLES = `
Examples:
  hearsay sim converge --classic --nodes 10,100,1000,10000 --chart rounds.svg
  hearsay sim converge --nodes 100 --fanout 1..10
  hearsay sim detect --design hearsay,serf --loss 0..30% --runs 20
  hearsay sim rumor --nodes 1000000 --mode push,pull
  hearsay sim compare --nodes 20
  hearsay sim advise --nodes 500 --detect-within 5s
  hearsay sim sweep crash.yaml --nodes 10,100 --out results.jsonl
  hearsay sim search --seeds 2000`;

/** Loads `sim` with the command `name`, or with all its commands. */
export async function loadSim(name?: string): Promise<RegisterCommand> {
  const commands = await loadCommands(SIM_COMMANDS, name);
  return (program) => {
    const sim = registerSim(program);
    for (const register of commands) register(sim);
    sim.helpCommand('help [command]');
  };
}

/** Registers `sim` without its commands, which is enough for the main help. */
export function registerSim(program: Command): Command {
  return program
    .command('sim')
    .description('simulate a cluster in virtual time')
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .addHelpText('after', EXAMPLES);
}
