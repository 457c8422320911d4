/**
 * Runs the command of `hearsay lock`, and ends it before its lease ends.
 *
 * The command gets its own process group, so that signals also reach the processes that it starts.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { convertProcessSignalToExitCode } from 'node:util';
import { setTimeout as wait } from 'node:timers/promises';
import { spawn as spawnCommand } from 'cross-spawn';
import { HAS_GROUPS, signalGroup } from '../../../agent/hooks/process-group.ts';
import { ExitCode } from '../../exit-codes.ts';
import { writeError } from '../../output.ts';

export class LockedCommand {
  /** Exit code as a shell reports it. Resolves when the lock may be released. */
  readonly ended: Promise<number>;
  #child: ChildProcess | undefined;
  /** Time after which the processes that remain of a stopped command are killed. */
  #killAtMs = Infinity;
  #wasSignalled = false;

  /** @param variables added to the environment */
  constructor([file = '', ...args]: readonly string[], variables: NodeJS.ProcessEnv) {
    this.ended = this.#run(file, args, { ...process.env, ...variables });
  }

  /** Passes a signal on. The command decides whether it ends. */
  signal(signal: NodeJS.Signals): void {
    this.#wasSignalled ||= STOP_SIGNALS.includes(signal);
    this.#send(signal);
  }

  /** Sends SIGTERM, and soon SIGKILL. */
  stop(): void {
    this.signal('SIGTERM');
    this.#killAtMs = performance.now() + KILL_MS;
    const timer = setTimeout(() => this.#send('SIGKILL'), KILL_MS);
    void this.ended.then(() => clearTimeout(timer));
  }

  async #run(file: string, args: string[], env: NodeJS.ProcessEnv): Promise<number> {
    const guard = startGuard();
    try {
      // On Windows, npm and most other tools are batch files, which need cmd.exe and its quoting.
      this.#child = spawnCommand(file, args, { env, stdio: 'inherit', detached: HAS_GROUPS });
      if (this.#child.pid !== undefined) guard?.stdin?.write(`${this.#child.pid}\n`);
      const [code, signal] = (await once(this.#child, 'exit')) as [number | null, NodeJS.Signals];
      if (this.#wasSignalled) await this.#endGroup();
      return code ?? convertProcessSignalToExitCode(signal);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const isMissing = code === 'ENOENT';
      writeError(`${file}: ${isMissing ? MISSING_TEXT : `cannot be run (${code ?? message})`}`);
      return isMissing ? ExitCode.CommandMissing : ExitCode.CommandUnusable;
    } finally {
      guard?.kill('SIGKILL');
    }
  }

  /** A shell ends at a signal at once, while the program that it has started still cleans up. */
  async #endGroup(): Promise<void> {
    const endMs = performance.now() + CLEAN_UP_MS;
    while (performance.now() < Math.min(endMs, this.#killAtMs)) {
      if (!this.#send(0)) return;
      await wait(POLL_MS);
    }
    this.#send('SIGKILL');
  }

  /** Returns false if no process of the command is left. */
  #send(signal: NodeJS.Signals | 0): boolean {
    return this.#child !== undefined && signalGroup(this.#child, signal);
  }
}

/**
 * Starts a process that reads the ID of a group, and kills the group when its input closes. It runs
 * before the command, because the lock can pass on as soon as this process is killed.
 */
function startGuard(): ChildProcess | undefined {
  if (!HAS_GROUPS) return undefined;
  const args = ['-c', 'read group || exit; read line; kill -s KILL -- "-$group"'];
  const guard = spawn('/bin/sh', args, { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  guard.stdin?.on('error', () => {}); // The guard has failed to start.
  return guard.on('error', ({ message }) =>
    writeError(`the command would outlive a SIGKILL of hearsay: ${message}`),
  );
}

export const STOP_SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'];

const SHELL = HAS_GROUPS ? "sh -c '…'" : 'cmd /c "…"';
const MISSING_TEXT = `no such command: specify a program, or use ${SHELL} to run a shell command`;
/** Half of the second between the signal of a lease and its end. */
const KILL_MS = 500;
/** Half of the time that Docker waits after SIGTERM. */
const CLEAN_UP_MS = 5000;
const POLL_MS = 20;
