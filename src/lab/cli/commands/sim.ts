import { loadCommands } from '../../../cli/load-commands.ts';
import type { CommandModules, RegisterCommand } from '../../../cli/load-commands.ts';

const COMMANDS: CommandModules = {
  advise: async () => (await import('./advise.ts')).registerAdvise,
  aggregate: async () => (await import('../subjects/aggregate.ts')).registerAggregate,
  clusters: async () => (await import('../subjects/clusters.ts')).registerClusters,
  compare: async () => (await import('./compare.ts')).registerCompare,
  converge: async () => (await import('./converge.ts')).registerConverge,
  designs: async () => (await import('./designs.ts')).registerDesigns,
  detect: async () => (await import('./detect.ts')).registerDetect,
  exchange: async () => (await import('../subjects/exchange.ts')).registerExchange,
  fabric: async () => (await import('../subjects/fabric.ts')).registerFabric,
  locks: async () => (await import('./locks.ts')).registerLocks,
  merge: async () => (await import('./sweep.ts')).registerMerge,
  quorum: async () => (await import('../subjects/quorum.ts')).registerQuorum,
  redis: async () => (await import('../subjects/redis.ts')).registerRedis,
  replay: async () => (await import('./replay.ts')).registerReplay,
  rumor: async () => (await import('./rumor.ts')).registerRumor,
  run: async () => (await import('./run.ts')).registerRun,
  search: async () => (await import('./search.ts')).registerSearch,
  show: async () => (await import('./show.ts')).registerShow,
  sweep: async () => (await import('./sweep.ts')).registerSweep,
  sync: async () => (await import('./sync.ts')).registerSync,
};

/** Loads `sim` with the command `name`, or with all its commands. */
export async function loadSim(name?: string): Promise<RegisterCommand> {
  const commands = await loadCommands(COMMANDS, name);
  return (program) => {
    const sim = program
      .command('sim')
      .description('simulate a cluster in virtual time')
      .addHelpText(
        'after',
        `
Examples:
  hearsay sim converge                 time until all nodes know each other
  hearsay sim converge --nodes 100 --mode push --seed 7
  hearsay sim detect --design hearsay --loss 0.05 --runs 20
  hearsay sim advise --nodes 500 --detect-within 5s
                                       settings for a cluster
  hearsay sim rumor --nodes 100000     spread of one rumor
  hearsay sim exchange                 push, pull and push-pull
  hearsay sim quorum                   gossip and a quorum in a partition
  hearsay sim aggregate                a mean by push-sum
  hearsay sim run crash.yaml           measure a scenario that you wrote
  hearsay sim show crash.yaml          why a member flapped, over time
  hearsay sim sweep crash.yaml --vary nodes=10,100
                                       the same with many settings
  hearsay sim designs redis            the options of a system
  hearsay sim compare                  the protocols of known systems
  hearsay sim search --seeds 2000      random faults; finds violations
  hearsay sim locks --seeds 2000       the same for locks and jobs
  hearsay sim sync                     cost to synchronize two nodes
  hearsay sim replay violation.json    repeat a recorded run`,
      );
    for (const register of commands) register(sim);
  };
}
