import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { ShellCommand, type CommandOptions } from './shell-command.ts';

const folder = temporaryFolder();

function run(command: string, options: Partial<CommandOptions> = {}): ShellCommand {
  const sane = { input: '', environment: {}, timeoutMs: 60_000, outputBytesMax: 1000 };
  return new ShellCommand({ command, ...sane, ...options });
}

/** True if a process with this ID runs. */
function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

test('a command is killed after the timeout, with all its child processes', async () => {
  const file = join(folder, 'pid');
  const { output } = run(`sleep 600 & echo $! > ${file}; wait`, { timeoutMs: 1000 });
  await expect(output).rejects.toMatchObject({ why: 'hung', message: /1 s/ });
  const pid = Number(readFileSync(file, 'utf8'));
  await vi.waitUntil(() => !isRunning(pid), 10_000);
});
