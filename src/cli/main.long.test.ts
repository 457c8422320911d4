/** Wrong usage of the compiled program, the life of its agents, and the demo. */
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { root } from '../../test/support/ensure-built.ts';
import { firstLine, Program } from '../../test/support/program.ts';
import { silentAddress } from '../../test/support/silent-address.ts';
import { ControlClient } from '../agent/control/control-client.ts';

const program = new Program();
const { folder } = program;
const run = program.run.bind(program);
const agent = program.agent.bind(program);

test('wrong usage prints one line that names the option, and exits with 2', () => {
  const cases: [string[], RegExp][] = [
    [[], /Usage: hearsay/],
    [['agnet'], /unknown command 'agnet'.*agent/],
    [['agent', '--bidn', 'x'], /unknown option '--bidn'.*--bind/],
    [['agent', '--bind', 'localhost:1'], /--bind: .*localhost:1/],
    [['agent', '--bind', '0.0.0.0:0'], /--bind: .*--insecure/],
    [['agent', '--join', 'a:b:c'], /--join: .*a:b:c/],
    [['agent', '--joinTimeoutMs', '5'], /unknown option '--joinTimeoutMs'.*--join-timeout\?/],
    [['agent', '--port', '21020'], /unknown option '--port'.*--bind\?/],
    [['agent', '--seed', 'a'], /unknown option '--seed'.*--join\?/],
    [['info', '--bind', 'x'], /unknown option '--bind'$/m], // Only `agent` has it.
    [['agent', '--tag', 'role'], /key=value, not role/],
    [['agent', '--preset', 'moon'], /--preset.*moon/],
    [['agent', '--join-timeout', '-1'], /--join-timeout/],
    [['agent', '--name', ''], /--name: /],
    [['agent', '--socket', `/tmp/${'x'.repeat(120)}`], /socket.*bytes/],
    [['info', '--socket', `/tmp/${'x'.repeat(120)}`], /socket.*bytes/],
    [['join'], /missing required argument 'host:port'/],
    [['event', '', 'x'], /topic: must not be empty/],
    [['evict'], /missing required argument 'member'/],
    [['demo', '--nodes', '2'], /--nodes/],
    [['demo', '--json'], /--json.*--once/],
    [['demo', '--loss', '2'], /--loss/],
    [['demo', '--lang', 'fr'], /--lang.*fr/],
  ];
  for (const [args, text] of cases) {
    const { code, out, error } = run(args);
    expect({ args, code, out, error }).toMatchObject({ code: 2, out: '' });
    expect(error).toMatch(text);
    if (args.length > 0) expect(error.trim().split('\n')).toHaveLength(1);
  }
  const odd = run(['agent'], { env: { HEARSAY_INSECURE: 'perhaps' } });
  expect(odd).toMatchObject({ code: 2, error: expect.stringContaining('HEARSAY_INSECURE') });
  const keyless = run(['agent'], { env: { HEARSAY_SECRET: '' } });
  expect(keyless).toMatchObject({ code: 2, error: expect.stringContaining('--secret: is empty') });
});

test('each reason why an agent cannot start has its own exit code', async () => {
  const a = await agent('a');
  const start = (...args: string[]) => run(['agent', '--bind', '127.0.0.1:0', ...args]);
  const taken = run(['agent', '--name', 'b', '--bind', a.address]);
  expect(taken).toMatchObject({ code: 6, error: expect.stringContaining(a.address) });
  const socket = start('--name', 'b', '--socket', a.socket);
  expect(socket).toMatchObject({ code: 8, error: expect.stringContaining(a.socket) });
  const name = start('--name', 'a', '--socket', join(folder, 'x'), '--join', a.address);
  expect(name).toMatchObject({ code: 5, error: expect.stringContaining('name a') });
  const cluster = start('--name', 'b', '--cluster', 'other', '--join', a.address);
  expect(cluster).toMatchObject({ code: 7, error: expect.stringContaining('--cluster') });
  const seed = await silentAddress();
  const silent = start('--name', 'b', '--join', seed, '--join-timeout', '0.2');
  expect(silent).toMatchObject({ code: 7, error: expect.stringContaining(seed) });
  const file = join(folder, 'file');
  writeFileSync(file, '');
  expect(start('--name', 'b', '--socket', file)).toMatchObject({ code: 2 });
  const key = start('--name', 'b', '--secret-file', 'no.key');
  expect(key).toMatchObject({ code: 1, error: expect.stringContaining('--secret-file: no.key') });
});

test('commands find the running agent of this user', async () => {
  const killed = await agent('killed');
  killed.child.kill('SIGKILL');
  await killed.ended;
  expect(run(['info', '--name', 'killed']).code).toBe(3);
  const service = { env: { XDG_RUNTIME_DIR: '' } };
  await agent('service', [], service);
  expect(run(['info', '--json']).out).toContain('"name":"service"');
  const replaced = await agent('killed');
  expect(replaced.socket).toBe(killed.socket);
  expect(run(['info', '--json']).out).toContain('"name":"killed"');
  expect(run(['info', '--name', 'service']).code).toBe(0);
  const [shared] = readdirSync(folder).filter((name) => /^hearsay-\d+$/.test(name));
  chmodSync(join(folder, shared!), 0o755); // As a folder that another user has created.
  const refused = run(['info', '--name', 'service'], service);
  expect(refused).toMatchObject({ code: 2, error: expect.stringContaining('0700') });
});

test('an agent continues without the readers of its output', async () => {
  const a = await agent('a', ['--log', 'debug']);
  a.child.stdout.destroy();
  a.child.stderr.destroy();
  await agent('b', ['--join', a.address]);
  expect(run(['leave', '--name', 'b']).code).toBe(0);
  expect(run(['leave', '--name', 'a']).code).toBe(0);
  expect(await a.ended).toBe(0);
});

test('a second SIGTERM ends an agent that is leaving, and deletes its socket', async () => {
  const a = await agent('a', ['--leave-timeout', '600']);
  const b = await agent('b', ['--join', a.address]);
  b.child.kill('SIGSTOP'); // It does not confirm that a leaves.
  expect(run(['set', 'key', 'value', '--name', 'a']).code).toBe(0);
  a.child.kill('SIGTERM');
  const client = new ControlClient(a.socket);
  await expect.poll(async () => (await client.info()).phase).toBe('leaving');
  a.child.kill('SIGTERM');
  expect(await a.ended).toBe(1);
  expect(existsSync(a.socket)).toBe(false);
});

test('with --with-parent an agent leaves when its standard input ends', async () => {
  const a = await agent('a', ['--with-parent']);
  const flags = ['--name', 'b', '--bind', a.address, '--with-parent'];
  const b = program.spawn(['agent', ...flags]);
  expect(await once(b, 'exit')).toEqual([6, null]); // Its standard input is still open.
  a.child.stdin.end();
  expect(await a.ended).toBe(0);
});

/** Output of one round. A round is slow, so the test runs two at a time. */
async function demo(args: readonly string[], env = {}): Promise<string> {
  const child = program.spawn(['demo', '--once', '--nodes', '3', ...args], { env });
  const [out, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  expect(code).toBe(0);
  return out;
}

test('the demo completes one round, with JSON and with Chinese output', async () => {
  const bin = mkdtempSync(join(folder, 'bin-'));
  symlinkSync(join(root, 'dist', 'cli', 'main.js'), join(bin, 'hearsay'));
  const [json, chinese] = await Promise.all([
    demo(['--json', '--loss', '0.05']),
    demo([], { LANG: 'zh_CN.UTF-8', LC_ALL: '', PATH: bin }),
  ]);
  expect(JSON.parse(json)).toEqual({
    nodes: 3,
    loss: 0.05,
    convergedMs: expect.any(Number),
    spreadMs: expect.any(Number),
    cacheLoads: expect.any(Number),
    unlistedMs: expect.any(Number),
    lockPassedMs: expect.any(Number),
    suspectedMs: expect.any(Number),
    detectedMs: expect.any(Number),
    rejoinedMs: expect.any(Number),
    halvesMs: expect.any(Number),
    healedMs: expect.any(Number),
    falseSuspicions: expect.any(Number),
  });
  const story = /fir 被杀死[^]*fir 已死[^]*fir 重新启动[^]*ash、elm \| fir[^]*网络恢复/;
  expect(chinese).toMatch(story);
  expect(chinese).toMatch(/^ +10,000 +\d+$[^]*hearsay sim converge/m);
  expect(chinese).toMatch(/fir 拿到了锁[^]*传遍[^]*加载了 1 次[^]*避开[^]*(ash|elm) 接手了锁/);
});

test('flags and environment take precedence over a configuration file', async () => {
  const file = join(folder, 'agent.yaml');
  writeFileSync(
    file,
    'name: fromfile\ncluster: red\nbind: 127.0.0.1:1\ntags: {role: worker}\n' +
      `dataDir: data\nsocket: ${join(folder, 'config.sock')}\nlog: silent\n`,
  );
  const child = program.spawn(['agent', '--config', file, '--cluster', 'blue', '--json'], {
    env: { HEARSAY_BIND: '127.0.0.1:0' },
  });
  expect(JSON.parse(await firstLine(child))).toMatchObject({
    name: 'fromfile',
    cluster: 'blue',
    address: expect.stringMatching(/^127\.0\.0\.1:\d+$/),
    members: 1,
    socket: join(folder, 'config.sock'),
  });
  const socket = ['--socket', join(folder, 'config.sock')];
  const info = JSON.parse(run(['info', '--json', ...socket]).out) as { dataDir: object };
  expect(info.dataDir).toEqual({
    path: join(folder, 'data'),
    logBytes: expect.any(Number),
    values: 0,
    valueBytes: 0,
    blocked: false,
  });
  expect(run(['info', ...socket]).out).toMatch(/^data +\S+data, \d+ B log$/m);
  expect(run(['members', ...socket]).out).toContain('role=worker');
});

test('a data directory belongs to one agent, and the error names it', async () => {
  const data = join(folder, 'once');
  const a = await agent('a', ['--data-dir', data]);
  const start = (...args: string[]) => run(['agent', '--bind', '127.0.0.1:0', ...args]);
  const other = ['--socket', join(folder, 'other.sock'), '--data-dir'];
  expect(start('--name', 'a', ...other, data)).toMatchObject({
    code: 9,
    error: expect.stringContaining(data),
  });
  a.child.kill('SIGKILL');
  await a.ended;
  const foreign = start('--name', 'b', ...other, data);
  expect(foreign).toMatchObject({ code: 2, error: expect.stringContaining('node "a"') });
  const file = join(folder, 'plain');
  writeFileSync(file, '');
  expect(start('--name', 'a', ...other, file)).toMatchObject({ code: 10 });
});
