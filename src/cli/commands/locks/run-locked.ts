/** Waits for a lock, and runs a command while it holds the lock. */
import { setTimeout as wait } from 'node:timers/promises';
import { convertProcessSignalToExitCode } from 'node:util';
import type { HearsayClient } from '../../../agent/client/hearsay-client.ts';
import { HearsayError } from '../../../core/index.ts';
import type { Lease } from '../../../features/locks/api/lock-queue.ts';
import type { LockOptions } from '../../../features/locks/api/lock-options.ts';
import { outerLocks } from '../../../live/outer-locks.ts';
import { ExitCode } from '../../exit-codes.ts';
import { writeError } from '../../output.ts';
import { waitText } from '../../text/lock-text.ts';
import { LockedCommand, STOP_SIGNALS } from './locked-command.ts';

/** Resolves to the exit code. */
export async function runLocked(
  client: HearsayClient,
  name: string,
  options: LockOptions,
  words: readonly string[],
): Promise<number> {
  const waiting = new AbortController();
  const interrupted = new AbortController();
  let command: LockedCommand | undefined;
  const onSignal = (signal: NodeJS.Signals): void => {
    if (command === undefined) interrupted.abort(signal);
    else command.signal(signal);
  };
  for (const signal of STOP_SIGNALS) process.on(signal, onSignal);
  const run = async ({ signal, token }: Lease): Promise<number> => {
    waiting.abort();
    if (signal.aborted) throw signal.reason;
    if (interrupted.signal.aborted)
      return convertProcessSignalToExitCode(interrupted.signal.reason);
    for (const other of OTHER_SIGNALS) process.on(other, onSignal);
    // A paused process could not stop the command in time.
    process.on('SIGTSTP', () => writeError('Ctrl-Z would lose the lock: stop the command instead'));
    command = new LockedCommand(words, {
      HEARSAY_LOCK: name,
      HEARSAY_LOCK_TOKEN: String(token),
      HEARSAY_OUTER_LOCKS: outerLocks().map(encodeURIComponent).join(),
    });
    const stop = (): void => {
      command?.stop();
      writeError(`${(signal.reason as Error).message}; stopping the command`);
    };
    signal.addEventListener('abort', stop);
    const code = await command.ended;
    signal.removeEventListener('abort', stop);
    return signal.aborted ? ExitCode.LockLost : code;
  };
  void reportWait(client, name, waiting.signal);
  try {
    const code = await client.lock(name, { ...options, signal: interrupted.signal }, run);
    if (code === undefined) writeError(`lock ${JSON.stringify(name)} is taken`);
    return code ?? ExitCode.LockTaken;
  } catch (error) {
    if (!(error instanceof HearsayError && error.code === 'ABORTED')) throw error;
    return convertProcessSignalToExitCode(interrupted.signal.reason);
  } finally {
    waiting.abort();
    // A further signal ends the process while its node leaves.
    for (const signal of STOP_SIGNALS) process.off(signal, onSignal);
  }
}

/** Says what the command waits for, and again if that changes. */
async function reportWait(client: HearsayClient, name: string, signal: AbortSignal): Promise<void> {
  let last = '';
  for (let pauseMs = PAUSE_MS_MIN; !signal.aborted; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    try {
      await wait(pauseMs, undefined, { signal });
      const text = waitText(name, await client.locks());
      if (text !== last && !signal.aborted) writeError(text);
      last = text;
    } catch {
      // The call of `lock` reports errors.
    }
  }
}

/** They do not ask a process to end. */
const OTHER_SIGNALS: readonly NodeJS.Signals[] = ['SIGUSR1', 'SIGUSR2', 'SIGWINCH'];
/** A shorter wait needs no explanation. */
const PAUSE_MS_MIN = 1000;
/** Each report asks the leader, and many commands can wait. */
const PAUSE_MS_MAX = 16_000;
