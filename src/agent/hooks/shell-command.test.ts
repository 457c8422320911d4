import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { expect, test, vi } from 'vitest';
import { ensureBuilt, root } from '../../../test/support/ensure-built.ts';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { ShellCommand, type CommandOptions } from './shell-command.ts';

const folder = temporaryFolder();

function run(command: string, options: Partial<CommandOptions> = {}): ShellCommand {
  const sane = { input: '', environment: {}, timeoutMs: 60_000, outputBytesMax: 1000 };
  return new ShellCommand({ command, ...sane, ...options });
}

test('a command gets input and environment, but not the secrets of the agent', async () => {
  vi.stubEnv('HEARSAY_SECRET', 'precious');
  vi.stubEnv('HEARSAY_HTTP_TOKENS', 'precious');
  vi.stubEnv('HEARSAY_HTTP_KEY', 'precious');
  const environment = { HEARSAY_QUERY: 'a"; rm -rf $HOME `x`\0', HEARSAY_FROM: 'b' };
  const { output } = run(
    'cat; echo "$HEARSAY_QUERY|$HEARSAY_FROM|$HEARSAY_SECRET$HEARSAY_HTTP_TOKENS' +
      '$HEARSAY_HTTP_KEY|"',
    {
      input: 'to be $HOME\n',
      environment,
    },
  );
  vi.unstubAllEnvs();
  expect(String(await output)).toBe('to be $HOME\na"; rm -rf $HOME `x`|b||\n');
});

test('a command may ignore its input', async () => {
  const { output } = run('echo done', { input: 'x'.repeat(1_000_000) });
  expect(String(await output)).toBe('done\n');
});

test('a failure has the exit code and the last line of standard error', async () => {
  await expect(run('echo first >&2; echo last >&2; exit 3').output).rejects.toMatchObject({
    why: 'exit',
    message: 'exit code 3: last',
  });
  await expect(run('no-such-program-here').output).rejects.toMatchObject({
    why: 'exit',
    message: expect.stringMatching(/^exit code 127: .*no-such-program-here/) as unknown,
  });
});

test('a command that writes too much is killed', async () => {
  const marker = join(folder, 'after');
  const { output } = run(`yes; touch ${marker}`, { outputBytesMax: 10_000 });
  await expect(output).rejects.toMatchObject({ why: 'flooded', message: /10000 bytes/ });
  await expect(run('yes >&2', { timeoutMs: 300 }).output).rejects.toMatchObject({ why: 'hung' });
  expect(existsSync(marker)).toBe(false);
});

test('a child process outside of the group does not keep the command open', async () => {
  const { output } = run('setsid sleep 5 & echo gone', { timeoutMs: 500 });
  await expect(output).rejects.toMatchObject({ why: 'hung' });
});

test('a command can be stopped', async () => {
  const command = run('sleep 600');
  command.stop();
  await expect(command.output).rejects.toMatchObject({ why: 'stopped' });
});

test('without free file descriptors a command fails, and can be stopped', async () => {
  ensureBuilt();
  const { href } = pathToFileURL(join(root, 'dist/agent/hooks/shell-command.js'));
  const script = `
    import { openSync } from 'node:fs';
    import { ShellCommand } from '${href}';
    try { for (;;) openSync('/dev/null'); } catch {}
    const options = { input: 'x', environment: {}, timeoutMs: 1000, outputBytesMax: 1 };
    const command = new ShellCommand({ command: 'cat', ...options });
    command.stop();
    await command.output.catch(({ message }) => console.log(message));`;
  const node = `ulimit -n 60; exec "${process.execPath}" --input-type=module -e "$0"`;
  // Detached, because a wrong kill would end the whole process group.
  const child = spawn('sh', ['-c', node, script], { detached: true });
  expect(await text(child.stdout)).toContain('EMFILE');
}, 300_000);

test('a command whose output is discarded may print a lot, and leave a job behind', async () => {
  const [go, done] = [join(folder, 'go'), join(folder, 'done')];
  const job = `until test -e ${go}; do sleep 0.1; done; seq 99999 >&2 && touch ${done}`;
  const command = `seq 999999 && { (${job}) & }`;
  await new ShellCommand({ command, input: '', environment: {}, timeoutMs: 60_000 }).output;
  expect(existsSync(done)).toBe(false);
  await run(`touch ${go}`).output;
  await vi.waitUntil(() => existsSync(done), 20_000);
});
