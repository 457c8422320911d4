/** The commands `lock` and `locks` of the compiled program. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { root } from '../../../test/support/ensure-built.ts';
import { listAllNodes } from '../../../test/support/list-all-nodes.ts';
import { startCommand, STUBBORN } from '../../../test/support/lock-command.ts';
import { Program } from '../../../test/support/program.ts';

const [program, agents] = [new Program(), new Agents()];

async function start() {
  listAllNodes();
  const { agent } = await agents.start({ name: 'a', leaveTimeoutMs: 100 });
  const env = { HEARSAY_SOCKET: agent.socket };
  return { agent, hearsay: (...args: string[]) => startCommand(program, args, { env }) };
}

test('a command gets its arguments, input and token, and gives its exit code', async () => {
  const { hearsay } = await start();
  const script = 'cat; echo "$0 $1 $HEARSAY_LOCK $HEARSAY_LOCK_TOKEN"; echo err >&2; exit 42';
  const command = hearsay('lock', '1.10', '--', 'sh', '-c', script, '$HOME;*', '--version');
  command.child.stdin.end('input ');
  expect(await command.ended).toEqual({
    code: 42,
    out: expect.stringMatching(/^input \$HOME;\* --version 1\.10 \d+\n$/),
    error: expect.stringMatching(/err\n$/),
  });
  const codeOf = async (...words: string[]) => (await hearsay('lock', 'x', ...words).ended).code;
  expect(await codeOf('--', 'echo a')).toBe(127);
  expect(await codeOf('--', program.folder)).toBe(126);
  expect(await codeOf('--', 'sh', '-c', 'kill -9 $$')).toBe(137);
  expect(await codeOf('sleep', '--timeout', '1')).toBe(2);
  expect(program.run(['lock', 'x', '--', 'true'], { env: { HEARSAY_LOCK: 'x' } }).code).toBe(2);
});

test('a lock that any outer command holds is refused', async () => {
  const { hearsay } = await start();
  const inner = [process.execPath, join(root, 'dist/cli/main.js'), 'lock'];
  const nest = async (last: string) =>
    hearsay('lock', 'a, 1', '--', ...inner, 'b', '--', ...inner, last, '--', 'echo', 'ran').ended;
  const [again, other] = [await nest('a, 1'), await nest('a')];
  expect(again).toEqual({
    code: 2,
    out: '',
    error: expect.stringContaining('"a, 1" is held by a parent command'),
  });
  expect(other).toMatchObject({ code: 0, out: 'ran\n' });
});

test('a command waits for the holder and names it, or gives up', async () => {
  const { agent, hearsay } = await start();
  const holder = hearsay('lock', '007', '--', ...STUBBORN);
  const [, token] = await holder.printed(/holds (\d+)/);
  for (const flags of [['--if-available'], ['--timeout', '10ms']]) {
    const { ended } = hearsay('lock', '007', ...flags, '--', 'echo', 'ran');
    expect(await ended).toEqual({ code: 13, out: '', error: expect.stringContaining('"007"') });
  }
  const [patient, interrupted] = [1, 2].map(() => hearsay('lock', '007', '--', 'echo', 'ran'));
  for (const waiter of [patient!, interrupted!]) await waiter.printed(/waiting .*"007": a holds/);
  expect(JSON.parse((await hearsay('locks', '--json').ended).out)).toMatchObject({
    locks: [{ name: '007', holder: 'a', token: Number(token), waiters: ['a', 'a'] }],
  });
  interrupted!.child.kill('SIGINT');
  expect(await interrupted!.ended).toMatchObject({ code: 130, out: '' });
  expect(patient!.texts.out).toBe('');
  holder.child.stdin.end('\n');
  expect(await patient!.ended).toMatchObject({ code: 0, out: 'ran\n' });
  expect(agent.cluster.lockStatus).toMatchObject({ held: 0, waiting: 0 });
});

test('a signal is passed on, and the lock stays while the command cleans up', async () => {
  const { agent, hearsay } = await start();
  const script = "trap 'echo stopping' TERM; echo holds; read a || read a; exit 5";
  const holder = hearsay('lock', 'x', '--', 'sh', '-c', script);
  await holder.printed(/holds/);
  holder.child.kill('SIGTERM');
  await holder.printed(/stopping/);
  expect(await agent.cluster.lock('x', { ifAvailable: true }, () => 'ran')).toBeUndefined();
  holder.child.stdin.write('\n');
  expect((await holder.ended).code).toBe(5);
});

test('SIGUSR1 goes to the command, and opens no debugger', async () => {
  const { hearsay } = await start();
  const holder = hearsay('lock', 'x', '--', 'sh', '-c', "trap 'exit 5' USR1; echo holds; read a");
  await holder.printed(/holds/);
  holder.child.kill('SIGUSR1');
  expect(await holder.ended).toMatchObject({ code: 5, error: expect.not.stringMatching(/Debug/) });
});

test('if the agent leaves, the command and its children are killed', async () => {
  const { agent, hearsay } = await start();
  const holder = hearsay('lock', 'x', '--', ...STUBBORN);
  await holder.printed(/holds/);
  void agent.cluster.leave();
  expect(await holder.ended).toMatchObject({ code: 14, error: expect.stringContaining('stopped') });
});

test('a command does not outlive `hearsay lock`', async () => {
  const { hearsay } = await start();
  const holder = hearsay('lock', 'x', '--', 'sh', '-c', 'sleep 600 & sleep 0.2; echo holds; wait');
  await holder.printed(/holds/);
  holder.child.kill('SIGKILL');
  expect((await holder.ended).code).toBeNull();
});

test('the command of a killed guest has ended when the next holder starts', async () => {
  const cwd = join(program.folder, 'killed');
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{"name":"killed"}');
  const env = { HEARSAY_ONE_MACHINE: '1' };
  const run = (script: string) =>
    startCommand(program, ['lock', 'x', '--app', '--', 'sh', '-c', script], { cwd, env });
  const first = run(
    'trap "" TERM; echo holds; while sleep 0.01; do echo first >> log; done & wait',
  );
  await first.printed(/holds/);
  const second = run('echo second >> log; sleep 0.3');
  await second.printed(/holds it/);
  first.child.kill('SIGKILL');
  expect((await second.ended).code).toBe(0);
  expect(readFileSync(join(cwd, 'log'), 'utf8')).toMatch(/first\nsecond\n$/);
});

test('an agent without seeds says which flag locks need', async () => {
  const { socket } = await program.agent('alone');
  const run = (...args: string[]) => program.run(args, { env: { HEARSAY_SOCKET: socket } });
  const advice = expect.stringContaining('--join');
  expect(run('lock', 'x', '--', 'echo', 'ran')).toEqual({ code: 2, out: '', error: advice });
  expect(run('locks')).toEqual({ code: 0, out: advice, error: '' });
  expect(run('info').out).not.toMatch(/^locks/m);
});

test('without an agent, commands share the locks of the application in their folder', async () => {
  const cwd = join(program.folder, 'shop');
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{"name":"shop"}');
  const env = { HEARSAY_ONE_MACHINE: '1' };
  const hearsay = (...args: string[]) => startCommand(program, args, { cwd, env });
  const first = hearsay('lock', 'x', '--app', '--', ...STUBBORN);
  const [, token] = await first.printed(/holds (\d+)/);
  const second = hearsay('lock', 'x', '--app', '--', 'sh', '-c', 'echo $HEARSAY_LOCK_TOKEN');
  await second.printed(/holds it/);
  expect(JSON.parse((await hearsay('locks', '--json').ended).out)).toMatchObject({
    locks: [{ name: 'x', token: Number(token), waiters: [expect.any(String)] }],
  });
  first.child.stdin.end('\n');
  expect((await first.ended).code).toBe(0);
  expect(Number((await second.ended).out)).toBeGreaterThan(Number(token));
});
