/** The program `hearsay`. */
import { isMainThread } from 'node:worker_threads';
import { Command } from 'commander';
import { version } from '../live/version.ts';
import { cleanVariables } from '../cli/environment.ts';
import { EXIT_CODES_HELP } from '../cli/exit-codes.ts';
import { writeError } from '../cli/output.ts';
import { loadCommands, underHeadings, type CommandModules } from '../cli/load-commands.ts';
import { repeatedFlagWarnings, watchRepeatedFlags } from '../cli/repeated-flags.ts';
import { reportError, usageText } from '../cli/report-error.ts';
import { wantsChinese } from '../cli/text/language.ts';
import { designPathIn } from '../lab/cli/own/design-path.ts';
import { loadSim } from '../lab/cli/commands/sim.ts';
import { understood, withSimHint } from '../lab/cli/guesses.ts';

const EXAMPLES = `Try:
  hearsay demo                         five processes, a crash and a partition
  hearsay members                      members of this folder's application
  hearsay sim converge --nodes 10,100  how fast gossip spreads
`;

const program = new Command('hearsay')
  .description(
    'Gossip for Node.js: learn it in a simulator, run it for pub/sub, a cache, ' +
      'locks and cron jobs without Redis, and compare it with Serf and Cassandra.',
  )
  .version(version)
  .exitOverride()
  .configureOutput({
    outputError(text) {
      const line = usageText(text, knownFlags());
      writeError(
        wanted === 'sim' ? translate(withSimHint(line, subcommand ?? '', knownFlags())) : line,
      );
    },
  })
  .addHelpText('before', EXAMPLES)
  .addHelpText('after', EXIT_CODES_HELP);

/** By their headings in the help. */
const GROUPS: Readonly<Record<string, CommandModules>> = {
  'Run a cluster:': {
    agent: async () => (await import('../cli/commands/agent.ts')).registerAgent,
    'join leave evict tags': async () =>
      (await import('../cli/commands/membership.ts')).registerMembership,
    status: async () => (await import('../cli/commands/status.ts')).registerStatus,
    members: async () => (await import('../cli/commands/members.ts')).registerMembers,
    info: async () => (await import('../cli/commands/info.ts')).registerInfo,
    dashboard: async () => (await import('../cli/commands/dashboard.ts')).registerDashboard,
  },
  'Share data and work:': {
    'get set delete watch aggregate map': async () =>
      (await import('../cli/commands/state.ts')).registerState,
    'event trace': async () => (await import('../cli/commands/topics.ts')).registerTopics,
    query: async () => (await import('../cli/commands/queries.ts')).registerQueries,
    'lock locks': async () => (await import('../cli/commands/locks.ts')).registerLocks,
    services: async () => (await import('../cli/commands/services.ts')).registerServices,
  },
  'Secure and maintain:': {
    'keygen keys': async () => (await import('../cli/commands/keys.ts')).registerKeys,
    identity: async () => (await import('../cli/commands/identity.ts')).registerIdentity,
    downgrade: async () => (await import('../cli/commands/downgrade.ts')).registerDowngrade,
  },
  'Learn, test and compare:': {
    demo: async () => (await import('../lab/cli/own/demo-command.ts')).registerDemoWithDesign,
    playground: async () => (await import('../lab/cli/commands/playground.ts')).registerPlayground,
    sim: async () => loadSim(subcommand),
    impair: async () => (await import('../cli/commands/impair.ts')).registerImpair,
    observe: async () => (await import('../cli/commands/observe.ts')).registerObserve,
  },
};

/** Returns the flags and arguments of the wanted command and its subcommands. */
function knownFlags(): string[] {
  const command = program.commands.find((one) => one.name() === wanted);
  const commands = command === undefined ? [] : [command, ...command.commands];
  return commands.flatMap(({ options, registeredArguments }) => [
    ...options.flatMap(({ long }) => long ?? []),
    ...registeredArguments.map((argument) => argument.name()),
  ]);
}

cleanVariables(process.env);
// The command `help` of commander ignores the name of a subcommand.
if (process.argv[2] === 'help' && process.argv.length > 4) {
  process.argv = [...process.argv.toSpliced(2, 1), '--help'];
}
const COMMANDS = underHeadings(GROUPS);
const names = Object.keys(COMMANDS).flatMap((some) => some.split(' '));
process.argv = [...process.argv.slice(0, 2), ...understood(process.argv.slice(2), names)];
const [wanted, subcommand] = process.argv.slice(2).filter((word) => !word.startsWith('-'));
const isAgent = wanted === 'agent';
const translate =
  wanted === 'sim' && wantsChinese(process.argv, process.env)
    ? (await import('../lab/cli/text/chinese-errors.ts')).chineseError
    : (text: string) => text;
/** Time for the reader of an ended agent. */
const LAST_LINES_MS = 500;

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (isAgent) return; // An agent does not need its readers.
  // A reader such as `head` may close its pipe early.
  if (error.code !== 'EPIPE') reportError(error, knownFlags());
  process.exit();
});
process.stderr.on('error', () => {}); // The exit code still reports the failure.

try {
  const design = wanted === 'sim' || wanted === 'demo' ? designPathIn(process.argv) : undefined;
  if (design !== undefined && isMainThread) {
    // This program starts again in a worker, which can be ended if the user's file hangs.
    const { supervise } = await import('../lab/cli/own/supervise.ts');
    process.exitCode = (await supervise(design, { programUrl: import.meta.url })).exitCode;
  } else {
    for (const register of await loadCommands(COMMANDS, wanted)) register(program);
    program.helpCommand('help [command]');
    watchRepeatedFlags(program);
    program.hook('preAction', (_, command) => {
      // An agent writes them to its log, which may be JSON.
      if (!isAgent) for (const text of repeatedFlagWarnings(command)) writeError(text);
    });
    await program.parseAsync();
  }
} catch (error) {
  reportError(error, knownFlags(), (text) => process.stderr.write(`hearsay: ${translate(text)}\n`));
}
// Unread lines, or a request to a frozen agent, would keep the process running.
if (isAgent || wanted === 'lock') setTimeout(() => process.exit(), LAST_LINES_MS).unref();
