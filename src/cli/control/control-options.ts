import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { ControlClient } from '../../agent/control/control-client.ts';
import { checkPathLength } from '../../agent/control/socket-path.ts';
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';
import { expandHome } from '../../live/files/text-file.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import type { GuestRole } from '../../membership/members/guest.ts';
import { findSocket, hasAgent, noAgentText } from './find-agent.ts';
import { writeError, writeJson, writeLines, type Line } from '../output.ts';
import { remoteClient, withRemoteAdvice, type RemoteFlags } from './remote-agent.ts';
import { variableOption } from '../flags.ts';

/** Options of commands that talk to an agent. */
export interface ControlFlags extends RemoteFlags {
  readonly socket?: string;
  readonly name?: string;
  readonly app?: boolean;
  readonly json?: boolean;
}

export function addControlOptions(command: Command): Command {
  return command
    .addOption(
      variableOption('--socket <path>', "the daemon's control socket").argParser(expandHome),
    )
    .addOption(
      variableOption(
        '--name <name>',
        'daemon name (default: the only local daemon, otherwise the host name)',
      ),
    )
    .addOption(
      variableOption('--agent <url>', 'HTTP API of a daemon, for example on another machine'),
    )
    .addOption(variableOption('--token-file <path>', 'file with the token for --agent'))
    .addOption(variableOption('--ca <path>', 'CA certificate for --agent'))
    .option('--json', 'print JSON')
    .hook('preAction', preferFlags);
}

/** For commands that also work as a guest of an application. */
export function addClusterOptions(command: Command): Command {
  return addControlOptions(command).option(
    '--app',
    'use the application in this folder instead of a daemon',
  );
}

/** Ignores the variables that select an agent, if `--agent` or `--socket` is given. */
function preferFlags(command: Command): void {
  const isGiven = (key: string): boolean => command.getOptionValueSource(key) === 'cli';
  const selecting = ['agent', 'socket', 'name'].find(isGiven);
  if (isGiven('app') && selecting !== undefined) {
    throw new UsageError('BAD_OPTION', `--app cannot be combined with --${selecting}`);
  }
  const given = ['agent', 'socket'].filter(isGiven);
  if (given.length === 0) return;
  if (given.length > 1) {
    throw new UsageError('BAD_OPTION', '--agent and --socket each select a daemon: pass only one');
  }
  for (const key of ['agent', 'socket', 'name']) {
    if (command.getOptionValueSource(key) === 'env') command.setOptionValue(key, undefined);
  }
}

/** @throws UsageError BAD_OPTION if a URL or socket leads to an agent with another name */
async function checkName(client: HearsayClient, flags: ControlFlags): Promise<HearsayClient> {
  if (flags.name === undefined || (flags.agent ?? flags.socket) === undefined) return client;
  const { name } = await client.info();
  if (name === flags.name) return client;
  const source =
    flags.agent === undefined ? '--socket or HEARSAY_SOCKET' : '--agent or HEARSAY_AGENT';
  const problem = `the daemon at ${client.url} is "${name}", not "${flags.name}"`;
  throw new UsageError('BAD_OPTION', `${problem}: remove ${source} to select by name`);
}

/**
 * Runs `run` with a client for the selected agent. An error NO_AGENT names the other agents.
 *
 * @param role as which the command could visit an application instead
 */
export async function withAgent<T>(
  flags: ControlFlags,
  run: (client: HearsayClient) => Promise<T>,
  role?: GuestRole,
): Promise<T> {
  if (flags.agent !== undefined) {
    const client = remoteClient(flags.agent, flags);
    return checkName(client, flags)
      .then(run)
      .catch((error) => {
        throw withRemoteAdvice(withMemberAdvice(error));
      });
  }
  const path = flags.socket ?? (await findSocket(flags.name));
  checkPathLength(path);
  try {
    const client = await checkName(new ControlClient(path), flags);
    if (!isSelected(flags)) await checkChoice(client, role);
    return await run(client);
  } catch (error) {
    if (!(error instanceof HearsayError) || error.code !== 'NO_AGENT')
      throw withMemberAdvice(error);
    throw new HearsayError('NO_AGENT', await noAgentText(flags, path, error.message), {
      cause: error,
    });
  }
}

function isSelected({ agent, socket, name }: ControlFlags): boolean {
  return (agent ?? socket ?? name) !== undefined;
}

/**
 * The command itself reports an agent that does not answer.
 *
 * @throws UsageError BAD_OPTION if the command could also mean the application in this folder
 */
async function checkChoice(client: HearsayClient, role: GuestRole | undefined): Promise<void> {
  const { choiceText } = await import('./clusters-here.ts');
  const text = await choiceText(client, role).catch(() => undefined);
  if (text === undefined) return;
  if (role !== undefined) throw new UsageError('BAD_OPTION', text);
  writeError(text);
}

/**
 * Like `withAgent`. With `--app` or without any agent, joins the cluster of the application in the
 * working directory as a guest: an `observer` to read and write, or a `voter` to take locks.
 *
 * Only a voter with `--app` may start that cluster. Any other command may be meant for an agent
 * that is down, and a new cluster would grant the locks that are held in the agent's.
 */
export async function withCluster<T>(
  flags: ControlFlags,
  run: (client: HearsayClient) => Promise<T>,
  role: GuestRole = 'observer',
): Promise<T> {
  const wantsApp = flags.app === true;
  if (!wantsApp && (isSelected(flags) || (await hasAgent()))) return withAgent(flags, run, role);
  const explain = (error: unknown): never => {
    const isMissing = error instanceof HearsayError && error.code === 'NO_AGENT';
    if (wantsApp || !isMissing) throw withMemberAdvice(error);
    const advice = role === 'voter' ? START_ADVICE : '';
    throw new HearsayError('NO_AGENT', `no daemon is running, and ${error.message}${advice}`, {
      cause: error,
    });
  };
  // Loading takes most of the time of a command.
  const { findApplication, noApplicationError } = await import('./find-application.ts');
  const application = await findApplication(role, wantsApp && role === 'voter').catch(explain);
  if (application === undefined) {
    const { mayMeanApplication } = await import('./clusters-here.ts');
    // A killed agent leaves its socket behind.
    const isAgentMeant =
      !wantsApp && (!mayMeanApplication(role) || existsSync(await findSocket(undefined)));
    return isAgentMeant ? withAgent(flags, run) : explain(noApplicationError());
  }
  const { visitApplication } = await import('./visit-application.ts');
  const { cluster } = application.discovery.options;
  if (application.isStopped) writeError(`no process is running here: using the cluster ${cluster}`);
  return visitApplication(application, async (agent) => {
    if (role === 'observer') writeError(`viewing cluster ${cluster} as a guest`);
    return run(agent.client());
  }).catch(explain);
}

const START_ADVICE =
  "; to take one of the application's locks before it starts, pass --app, but not for a lock " +
  'that daemons share';

function withMemberAdvice(error: unknown): unknown {
  if (!(error instanceof HearsayError) || error.code !== 'NO_SUCH_MEMBER') return error;
  const text = `${error.message}: list the members with \`hearsay members --all\``;
  return new HearsayError('NO_SUCH_MEMBER', text, { cause: error });
}

/** Prints `value` as JSON with `--json`, otherwise `lines`. */
export function print(flags: ControlFlags, value: unknown, lines: readonly Line[]): void {
  if (flags.json === true) writeJson(value);
  else writeLines(lines);
}
