import { Option, type Command } from 'commander';
import type { ApplicationOptions } from '../demo/demo-messages.ts';
import { parseFraction, integerBetween, exitWithUsageError } from '../flags.ts';
import { languageOption, type Language } from '../text/language.ts';

interface DemoFlags {
  readonly nodes: number;
  readonly loss: number;
  readonly port?: number;
  readonly once?: boolean;
  readonly json?: boolean;
  readonly lang: Language;
  readonly asNode?: string;
}

/** Each node is a process of about 50 MB. */
export const NODES_MAX = 40;

/**
 * @param runDesign runs instead if the caller has added `--design`, and it is given
 * @param epilogue returns the text that follows the story
 */
export function registerDemo(
  program: Command,
  runDesign?: (command: Command) => Promise<void>,
  epilogue?: (language: Language) => Promise<string>,
): Command {
  const command = program.command('demo');
  return command
    .description('watch a local cluster share data and a lock, and survive a crash and a partition')
    .option('--nodes <n>', 'number of processes', integerBetween(3, NODES_MAX), 5)
    .option('--loss <p>', 'fraction of packets to drop', parseFraction, 0)
    .option(
      '--port <port>',
      'dashboard port; 0 picks a free one (default: 7981 if free)',
      integerBetween(0, 65_535),
    )
    .option('--once', 'run one round and print a summary; exit code 1 if a step fails')
    .option('--json', 'with --once: print the summary as JSON')
    .addOption(languageOption())
    .addOption(new Option('--as-node <json>', 'run one process of a demo').hideHelp())
    .addHelpText(
      'after',
      `
Starts daemons on free UDP and TCP ports of 127.0.0.1, and prints the URL of a
dashboard where you can kill, restart and partition them. Press Ctrl-C to stop.

--json prints nodes, loss, falseSuspicions (of running, reachable nodes) and:
  convergedMs  from the first start until all nodes knew each other
  spreadMs     from a write until all nodes had the value
  cacheLoads   loads of a cached value that up to five nodes read concurrently
  unlistedMs   from a service failure until no node listed it
  lockPassedMs from the kill until another node held the lock
  suspectedMs  from the kill until the first suspicion
  detectedMs   from the kill until all other nodes had detected it
  rejoinedMs   from the restart until all nodes knew each other again
  halvesMs     from the partition until each half suspected the whole other half
  healedMs     from the end of the partition until all knew each other again
A value is null if the step did not happen.

Examples:
  hearsay demo
  hearsay demo --nodes 20
  hearsay demo --loss 0.1
  hearsay demo --once --json
  hearsay demo --design ./agent.mjs`,
    )
    .action(async (flags: DemoFlags) => {
      if (flags.asNode !== undefined) {
        const { runApplication } = await import('../demo/demo-application.ts');
        return runApplication(JSON.parse(flags.asNode) as ApplicationOptions);
      }
      const { nodes, loss, once = false, json = false, lang: language } = flags;
      if ('design' in flags) return runDesign?.(command);
      if (json && !once) exitWithUsageError(command, '--json', 'use it together with --once');
      if (once && flags.port !== undefined)
        exitWithUsageError(
          command,
          '--port',
          'cannot be combined with --once, which has no dashboard',
        );
      const { runDemo } = await import('../demo/run.ts');
      await runDemo({ nodes, loss, once, json, language, port: flags.port, epilogue });
    });
}
