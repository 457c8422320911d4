/** The commands `call`, `calls` and `services` of the compiled program, with skills. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { Program } from '../../../test/support/program.ts';
import { SILENT } from '../../core/logger.ts';

const program = new Program();
const agents = new Agents();
const PATIENT = { timeout: 60_000 };

async function start() {
  const { agent } = await agents.start({ name: 'worker', logger: SILENT, leaveTimeoutMs: 100 });
  const spawn = (...args: string[]) => program.spawn([...args, '--socket', agent.socket]);
  const run = async (...args: string[]) => {
    const child = spawn(...args);
    const [out, error, [code]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'exit'),
    ]);
    return { code, out, error };
  };
  return { run, services: agent.cluster.services, spawn };
}

test('call prints a result or a stream, and explains a failure', async () => {
  const { run, services } = await start();
  services.serve('echo', ({ payload }) => ({ payload }));
  services.serve('write', async function* () {
    yield* ['one', { two: 2 }];
    throw new Error('out of \u001B[2Jink');
  });
  const echo = async (...args: string[]) => (await run('call', 'echo', ...args)).out;
  expect(await Promise.all([echo(), echo('{"a":1}'), echo('"a"'), echo('a b')])).toEqual([
    '{}\n',
    '{"payload":{"a":1}}\n',
    '{"payload":"a"}\n',
    '{"payload":"a b"}\n',
  ]);
  expect(await run('call', 'echo', '{"a":1,}')).toMatchObject({ code: 2, out: '' });
  expect(await run('call', 'write')).toEqual({
    code: 1,
    out: 'one\n{"two":2}\n',
    error: expect.stringContaining(String.raw`out of \u{1b}[2Jink`),
  });
  expect((await run('call', 'write', '--json')).out).toBe('{"value":"one"}\n{"value":{"two":2}}\n');
  expect(await run('call', 'ecco', '--timeout', '0.1')).toMatchObject({
    code: 1,
    error: expect.stringMatching(/no member offers it.* is alone .*`hearsay services`/),
  });
});

test('a file is JSON unless it is declared otherwise, and a large one is refused', async () => {
  const { run, services } = await start();
  services.serve('type', ({ payload }) => payload!.constructor.name);
  const file = join(agents.folder, 'payload');
  const call = (...args: string[]) => run('call', 'type', '--file', file, ...args);
  writeFileSync(file, '{"text":"hi"}\n');
  const results = await Promise.all([call(), call('--as', 'text'), call('--as', 'bytes')]);
  expect(results.map(({ out }) => out)).toEqual(['Object\n', 'String\n', 'Uint8Array\n']);
  writeFileSync(file, 'x'.repeat(5_000_000));
  expect(await call()).toMatchObject({ code: 2, error: expect.stringContaining('invalid JSON') });
  expect((await call('--as', 'bytes')).error).toContain('exceeds the 1048576-byte limit');
});

test('call gives up on a frozen daemon', async () => {
  const { child, socket } = await program.agent('frozen');
  child.kill('SIGSTOP');
  expect(program.run(['call', 'x', '--timeout', '0.1', '--socket', socket]).code).toBe(3);
});

test('calls and services show a call until Ctrl-C cancels it', async () => {
  const { run, services, spawn } = await start();
  services.serve('think\u001B[2J', ({ signal }) => once(signal, 'abort'));
  services.offer('web', { port: 80 });
  const callers = [1, 2].map(() => spawn('call', 'think\u001B[2J', 'private', '--timeout', '600'));
  const calls = async () => (await run('calls')).out;
  await expect
    .poll(calls, PATIENT)
    .toMatch(/2J +running +worker +worker .*\n.*2J +waiting +worker +- /);
  const listed = async () => (await run('services')).out;
  await expect.poll(listed, PATIENT).toMatch(/2J +busy +worker +1\/1 [^]*2J +1 +1\/1 +1 /);
  const outputs = (await calls()) + (await listed()) + (await run('calls', '--json')).out;
  expect([outputs.includes('\u001B'), outputs.includes('private')]).toEqual([false, false]);
  expect(outputs.match(/127\.0\.0\.1:\d+/g)).toEqual(['127.0.0.1:80']);
  const [skill, server] = JSON.parse((await run('services', '--json')).out);
  expect([skill.calls, server.calls]).toMatchObject([{ running: 1, slots: 1 }, undefined]);
  for (const caller of callers) caller.kill('SIGINT');
  await expect.poll(calls, PATIENT).toBe('No calls are open.\n');
});
