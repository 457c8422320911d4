/** Finds the agent that a command talks to. */
import { existsSync, readdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { checkPrivate, searchedFolders, socketPaths } from '../../agent/control/socket-path.ts';
import { isPrivateFolder } from '../../live/disk/disk.ts';
import { isListening } from '../../live/disk/local-socket.ts';

/**
 * Returns the control socket of the agent with this name. Without a name: of the only running agent
 * in the first folder that has any, or else of the one named like the host.
 *
 * @throws UsageError SOCKET_UNUSABLE
 */
export async function findSocket(name: string | undefined): Promise<string> {
  const running = await runningSockets();
  const folder = running[0] === undefined ? undefined : dirname(running[0]);
  const [only, ...others] = running.filter((path) => dirname(path) === folder);
  if (name === undefined && only !== undefined && others.length === 0) return only;
  const [preferred = ''] = socketPaths(name ?? hostname());
  const found = running.find((path) => basename(path) === basename(preferred));
  if (found === undefined) checkPrivate(dirname(preferred));
  return found ?? preferred;
}

/** True if an agent of this user runs. */
export async function hasAgent(): Promise<boolean> {
  return (await runningSockets()).length > 0;
}

/** Adds why the socket at `path` was selected, and how to select another agent. */
export async function noAgentText(
  { name, socket }: { readonly name?: string; readonly socket?: string },
  path: string,
  problem: string,
): Promise<string> {
  const others = (await runningSockets()).filter((other) => other !== path).map(agentName);
  const isDefault = socket === undefined && name === undefined;
  const choice = `other daemons on this machine: ${others.join(', ')}; choose one with --name`;
  if (isDefault && others.length > 1 && !existsSync(path)) {
    const host = agentName(path);
    return `several daemons are running, but none has the host name "${host}"; ${choice}`;
  }
  const hints = [problem];
  if (isDefault) {
    const { hasRunHere } = await import('./clusters-here.ts');
    if (others.length === 0 && !existsSync(path) && hasRunHere())
      return `${problem}; ${APPLICATION_HINT}`;
    hints.push(`without --name, the host name is assumed: "${agentName(path)}"`);
  }
  hints.push(others.length === 0 ? 'start one with `hearsay agent`, or pass its --socket' : choice);
  if (others.length === 0 && socket === undefined && !existsSync(path)) {
    hints.push(
      'a program that calls `joinCluster()` needs no daemon: start it, and run `hearsay members` ' +
        'or `hearsay status` in its folder',
    );
  }
  return hints.join('; ');
}

const APPLICATION_HINT =
  'a new daemon would not join the application in this folder; while the application is ' +
  'running, you can pass --app to commands such as members, event, map and evict; for other ' +
  'tasks, use the API in the application, or in a script with `joinCluster({ guest: true })`';

/** Inverse of `socketPaths`. */
function agentName(path: string): string {
  const name = basename(path, '.sock');
  try {
    return decodeURIComponent(name);
  } catch {
    return name; // A path from --socket.
  }
}

/** Killed agents leave their sockets behind, and these do not count. */
async function runningSockets(): Promise<string[]> {
  const paths = searchedFolders().filter(isPrivateFolder).flatMap(socketsIn);
  const isRunning = await Promise.all(paths.map(async (path) => isListening(path)));
  return paths.filter((_path, i) => isRunning[i]);
}

function socketsIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.sock'));
  return names.map((name) => join(folder, name));
}
