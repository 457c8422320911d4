/** Sends signals to a command and to the processes that it has started. */
import { execFile, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';

/** Give it to `spawn` as `detached`, which creates a process group. Windows has none. */
export const HAS_GROUPS = process.platform !== 'win32';

/** Returns false if no process of the command is left. */
export function signalGroup(
  child: ChildProcess,
  signal: NodeJS.Signals | 0,
  hasGroups = HAS_GROUPS,
): boolean {
  // Node.js would use 0 for a process that could not start, and so signal the own group.
  if (child.pid === undefined) return false;
  if (!hasGroups) return signalTree(child, signal);
  try {
    return process.kill(-child.pid, signal);
  } catch {
    return false;
  }
}

/** Windows can only kill. Its console gives Ctrl-C to the command itself. */
function signalTree(child: ChildProcess, signal: NodeJS.Signals | 0): boolean {
  if (child.exitCode !== null || child.signalCode !== null) return false;
  if (signal !== 'SIGTERM' && signal !== 'SIGKILL') return true;
  const taskkill = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'taskkill.exe');
  execFile(taskkill, ['/pid', `${child.pid}`, '/t', '/f'], { windowsHide: true }, (error) => {
    if (error !== null) child.kill('SIGKILL');
  });
  return true;
}
