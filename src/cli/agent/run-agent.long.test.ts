import { readFileSync, rmSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { AppProcess } from '../../../test/support/app-process.ts';
import { root } from '../../../test/support/ensure-built.ts';
import { firstLine, Program } from '../../../test/support/program.ts';
import { skipWithout } from '../../../test/support/required-tool.ts';

const program = new Program();
const FLAGS = ['agent', '--name', 'a', '--bind', '127.0.0.1:0', '--http', '0'];
const tokenIn = (file: string | null): string => readFileSync(file!, 'utf8').trim();

async function statusOf(url: string, token?: string): Promise<number> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return (await fetch(url, { headers })).status;
}

test('the API needs a generated token, which survives a restart', async () => {
  const first = await program.agent('a', ['--http', '0']);
  const token = tokenIn(first.tokenFile);
  expect(JSON.stringify({ ...first, child: undefined })).not.toContain(token);
  first.child.kill();
  await first.ended;
  const { child, http, tokenFile } = await program.agent('a', ['--http', '0']);
  for (const path of ['/v1/members', '/v1/map', '/v1/keys', '/metrics']) {
    expect([await statusOf(http + path), await statusOf(http + path, token)]).toEqual([401, 200]);
  }
  for (const path of ['live', 'ready'])
    expect(await statusOf(`${http}/v1/health/${path}`)).toBe(200);

  rmSync(tokenFile!);
  child.kill('SIGHUP');
  await vi.waitFor(async () => expect(await statusOf(`${http}/v1/keys`, token)).toBe(401), 20_000);
  expect(await statusOf(`${http}/v1/keys`, tokenIn(tokenFile))).toBe(200);
});

test('a log gets the path of the token, not the token', async () => {
  const line = await firstLine(program.spawn(FLAGS));
  expect(line).not.toContain(tokenIn(/token file (\S+);/.exec(line)![1]!));
});

test('a terminal gets a link with the token', async (context) => {
  skipWithout(context, 'script');
  const command = `exec '${process.execPath}' dist/cli/main.js ${FLAGS.join(' ')}`;
  const env = { HEARSAY_HOME: program.folder, XDG_RUNTIME_DIR: program.folder };
  const app = new AppProcess(['-qc', command, '/dev/null'], { command: 'script', cwd: root, env });
  context.onTestFinished(async () => app.kill('SIGTERM'));
  const [, url, token] = await app.line(/dashboard (\S+)\/#token=(\S+)/);
  expect(await statusOf(`${url}/v1/keys`, token)).toBe(200);
});

test('without a writable home folder, it needs its own credentials', async () => {
  const env = { HEARSAY_HOME: `${import.meta.filename}/home` };
  const secret = ['--secret', program.run(['keygen']).out.trim()];
  const refusal = (flag: string) => ({ code: 1, error: expect.stringMatching(`HOME.*${flag}\n`) });
  expect(program.run(FLAGS, { env })).toMatchObject(refusal('--secret'));
  expect(program.run([...FLAGS, ...secret], { env })).toMatchObject(refusal('--http-token-file'));
  const tokens = { HEARSAY_HTTP_TOKENS: `read:${'f'.repeat(32)}` };
  const own = await program.agent('a', ['--http', '0', ...secret], { env: { ...env, ...tokens } });
  const open = await program.agent('b', ['--http', '0', '--insecure'], { env });
  expect([own.tokenFile, open.tokenFile]).toEqual([null, null]);
  expect(await statusOf(`${open.http}/v1/keys`)).toBe(200);
});

test('a misspelled variable stops the start', () => {
  const { code, error } = program.run(FLAGS, { env: { HEARSAY_SEEDS: '127.0.0.1:1' } });
  expect([code, error]).toEqual([2, expect.stringContaining('use HEARSAY_JOIN')]);
});

test('SIGUSR1 opens no debugger', async () => {
  const env = { NODE_OPTIONS: '--inspect-port=0' };
  const { child, ended } = await program.agent('a', [], { env });
  const log = text(child.stderr);
  child.kill('SIGUSR1');
  expect(program.run(['info', '--name', 'a']).code).toBe(0);
  child.kill();
  expect([await ended, await log]).toEqual([0, expect.not.stringContaining('Debugger')]);
});

test.for([
  ['HEARSAY_ONE_MACHINE', '1', []],
  ['HEARSAY_ONE_MACHINE', '1', ['--cluster', 'shop']],
  ['HEARSAY_REFEREE', 'kubernetes:shop', []],
] as const)("in an application's folder, %s=%s %j needs seeds", async ([name, value, flags]) => {
  const options = { cwd: root, env: { [name]: value } };
  const { code, error } = program.run([...FLAGS, ...flags], options);
  expect([code, error]).toEqual([2, expect.stringContaining(`through ${name}`)]);
  const { address } = await program.agent('seed', flags);
  expect((await program.agent('a', [...flags, '--join', address], options)).members).toBe(2);
});

test('outside a package, HEARSAY_ONE_MACHINE does not stop the start', async () => {
  const options = { cwd: program.folder, env: { HEARSAY_ONE_MACHINE: '1' } };
  expect((await program.agent('a', [], options)).members).toBe(1);
});
