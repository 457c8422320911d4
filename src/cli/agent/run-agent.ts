/** The life of the `hearsay agent` process: its start, signals and exit code. */
import { execFile } from 'node:child_process';
import { isatty } from 'node:tty';
import type { Command } from 'commander';
import { Agent } from '../../agent/agent.ts';
import { tuneV8 } from '../../agent/tune-v8.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import { printable } from '../../core/printable.ts';
import { ExitCode } from '../exit-codes.ts';
import { reportError } from '../report-error.ts';
import { counted } from '../text/quantities.ts';
import { withAgentOptions, reloadAgent } from './agent-options.ts';
import type { AgentFlags, AgentCommandOptions } from './agent-options.ts';
import { LineWriter } from './line-writer.ts';
import type { StderrLog } from './stderr-log.ts';

/** @param onStarted runs once the agent has joined */
export async function runAgent(
  command: Command,
  flags: AgentFlags,
  onStarted?: () => void,
): Promise<void> {
  let log = undefined as StderrLog | undefined;
  try {
    // Returns after the start, so that the tokens of a file do not stay in memory.
    const agent = await withAgentOptions(command, flags, async (options) => {
      log = options.logger;
      return startAgent(options, command, flags);
    });
    if (agent === undefined) return;
    onStarted?.(); // Comes first, because V8 rejects code that was cached with other flags.
    tuneV8();
    setExitCode((await agent.ended()).reason);
  } catch (error) {
    if (log?.format !== 'json') throw error;
    const names = command.options.flatMap(({ long }) => long ?? []);
    reportError(error, names, (text, code) => log?.fatal(text, code));
  }
}

/** Returns undefined if the agent is stopped while it joins. */
async function startAgent(
  options: AgentCommandOptions,
  command: Command,
  flags: AgentFlags,
): Promise<Agent | undefined> {
  const leaving = new AbortController();
  leaveOnSignal(leaving, flags.withParent === true);
  const starting = Agent.start({ ...options, signal: leaving.signal }).catch((error) => {
    if (leaving.signal.aborted) return undefined; // Stopped while joining.
    throw error;
  });
  let isJoining = true;
  onHangUp(leaving, async () => {
    if (isJoining) options.logger.warn(JOINING_TEXT);
    const agent = await starting;
    if (agent !== undefined) await reloadAgent(agent, options.logger, command, flags);
  });
  const agent = await starting;
  isJoining = false;
  if (agent === undefined) return undefined;
  options.logger.attach(agent);
  const leave = (): void => void agent.cluster.leave();
  leaving.signal.addEventListener('abort', leave);
  if (leaving.signal.aborted) leave();
  const info = agent.info();
  const { name, address, cluster, members } = info;
  const tokenFile = agent.generatedToken?.file ?? null;
  new LineWriter(process.stdout).write(
    flags.json === true
      ? `${JSON.stringify({ type: 'ready', socket: agent.socket, tokenFile, ...info })}\n`
      : `hearsay: "${printable(name)}" is up at ${address}, ${counted(members, 'member')} in ` +
          `cluster "${printable(cluster)}"; control socket ${agent.socket}` +
          (info.dns ? `; DNS ${info.dns.address}` : '') +
          `${dashboardText(agent)}\n`,
  );
  notifySystemd(options.logger);
  return agent;
}

/** Only a terminal gets the token, because other users can often read a log. */
function dashboardText({ generatedToken: token, url }: Agent): string {
  if (url === undefined) return '';
  if (token === undefined) return `; dashboard ${url}`;
  return `; token file ${token.file}; dashboard ${url}${isatty(1) ? `/#token=${token.text}` : ''}`;
}

const JOINING_TEXT =
  'not reloaded yet, because this node is still joining: restart it if its seeds have changed';

function setExitCode(reason: 'left' | 'evicted' | 'name-taken' | 'failed'): void {
  const codes = {
    left: ExitCode.Ok,
    evicted: ExitCode.Evicted,
    'name-taken': ExitCode.NameTaken,
    failed: ExitCode.Failed,
  };
  process.exitCode = codes[reason];
}

/** Leaves the cluster when the user, the system or the parent ends the agent. */
function leaveOnSignal(leaving: AbortController, withParent: boolean): void {
  const leave = (): void => leaving.abort();
  let isSecond = false;
  const leaveOrExit = (): void => {
    if (isSecond) process.exit(ExitCode.Failed);
    isSecond = true;
    leave();
  };
  process.on('SIGINT', leaveOrExit).on('SIGTERM', leaveOrExit);
  if (withParent) process.stdin.on('end', leave).on('error', leave).resume();
}

/**
 * Handles SIGHUP. A closed terminal sends it, often twice. Without a terminal, the agent is a
 * service or was started by `nohup`, and reloads its options.
 */
function onHangUp(leaving: AbortController, reload: () => Promise<void>): void {
  const hasTerminal = [0, 1, 2].some(isatty);
  process.on('SIGHUP', () => (hasTerminal ? leaving.abort() : void reload().catch(() => {})));
}

/**
 * Reports to systemd that a service with `Type=notify` is ready. Uses the program of systemd,
 * because Node.js cannot open its kind of socket.
 */
function notifySystemd(logger: Logger): void {
  if (process.env['NOTIFY_SOCKET'] === undefined) return;
  execFile('systemd-notify', ['--ready'], (error) => {
    if (error !== null)
      logger.warn(`could not notify systemd that the daemon is ready: ${error.message}`);
  });
}
