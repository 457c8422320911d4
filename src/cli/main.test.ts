/** The compiled program, run as a process. */
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { firstLine, Program } from '../../test/support/program.ts';
import { silentAddress } from '../../test/support/silent-address.ts';
import { ControlClient } from '../agent/control/control-client.ts';

const program = new Program();
const { folder } = program;
const run = program.run.bind(program);
const agent = program.agent.bind(program);

test('prints help and version', () => {
  const help = run(['--help']);
  expect(help.code).toBe(0);
  for (const word of ['agent', 'members', 'join', 'leave', 'evict', 'info', 'demo', 'sim']) {
    expect(help.out).toMatch(new RegExp(`^  ${word} `, 'm'));
  }
  expect(help.out).toContain('Exit codes:');
  for (const command of ['agent', 'members', 'join', 'leave', 'evict', 'info', 'demo']) {
    expect(run([command, '--help']).out).toMatch(/Examples?:\n {2}(?:\w+=\S+ )?hearsay /);
  }
  expect(run(['--version']).out).toMatch(/^\d+\.\d+\.\d+\n$/);
});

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
    [['event', '', 'x'], /topic: it is empty/],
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

test('without an agent, commands exit with 3 and name the socket', () => {
  for (const args of [['members'], ['info'], ['leave'], ['join', 'a:1'], ['evict', 'a']]) {
    const { code, error } = run([...args, '--name', 'nobody']);
    expect(code).toBe(3);
    expect(error).toMatch(/no agent answers at .*nobody\.sock.*hearsay agent.*joinCluster/);
  }
});

test('without --name, an error says which agent was assumed and lists the others', async () => {
  expect(run(['info']).error).toContain(`the host name is assumed: "${hostname()}"; start one`);
  await agent('m1');
  await agent('m 2');
  const { code, error } = run(['info']);
  expect(code).toBe(3);
  expect(error).toContain(`"${hostname()}"; agents started here: m 2, m1; choose one with --name`);
});

test('agents join, are listed and evicted, and leave', async () => {
  const a = await agent('a');
  const b = await agent('b', ['--join', a.address, '--tag', 'role=worker', 'zone=1']);
  expect(b.members).toBe(2);
  const c = await agent('c');
  expect(run(['join', b.address, '--name', 'c'])).toMatchObject({
    code: 0,
    out: 'joined: 3 members\n',
  });

  const listed = run(['members', '--name', 'c', '--json']);
  const members = JSON.parse(listed.out) as { name: string; tags: object }[];
  expect(members.map(({ name }) => name)).toEqual(['a', 'b', 'c']);
  expect(members[1]?.tags).toEqual({ role: 'worker', zone: '1' });
  expect(run(['members', '--socket', a.socket]).out).toMatch(
    /^✓ +b .*alive .*role=worker zone=1$/m,
  );
  expect(JSON.parse(run(['info', '--name', 'a', '--json']).out)).toMatchObject({ name: 'a' });
  const described = run(['info', '--name', 'a']).out;
  expect(described).toMatch(/^cluster +default$[^]*^indirect pings +\d+ sent, \d+ answered$/m);
  expect(described).toMatch(/^rejected +none$[^]*^message +in +B in +out +B out$[^]*^ack +\d/m);

  const details = run(['members', 'b', '--name', 'a']).out;
  expect(details).toMatch(
    /^status +alive for [\d.]+ m?s$[^]*^Why\n {2}No suspicion of b was recorded/m,
  );
  expect(JSON.parse(run(['members', 'b', '--name', 'a', '--json']).out)).toMatchObject({
    member: { name: 'b' },
    history: [{ type: 'joined' }],
  });
  const unknown = run(['members', 'nobody', '--name', 'a']);
  expect(unknown.code).toBe(1);
  expect(unknown.error).toMatch(/^hearsay: this node knows no member "nobody": .*--all/);
  expect(run(['evict', 'nobody', '--name', 'a'])).toMatchObject({ code: 1, out: '' });
  expect(run(['evict', 'a', '--name', 'a'])).toMatchObject({
    code: 1,
    error: 'hearsay: an agent cannot evict itself: use `hearsay leave`\n',
  });
  expect(run(['evict', 'b', '--name', 'a'])).toMatchObject({ code: 0, out: 'evicted b\n' });
  expect(await b.ended).toBe(4);

  expect(run(['leave', '--name', 'c'])).toMatchObject({ code: 0, out: 'left\n' });
  expect(await c.ended).toBe(0);
  const all = JSON.parse(run(['members', '--all', '--name', 'a', '--json']).out) as object[];
  expect(all).toMatchObject([
    { name: 'a', status: 'alive' },
    { name: 'b', status: 'evicted' },
    { name: 'c', status: 'left' },
  ]);
  a.child.kill('SIGTERM');
  expect(await a.ended).toBe(0);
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

test('an agent that waits for its seeds says so', async () => {
  const seed = await silentAddress();
  const flags = ['--bind', '127.0.0.1:0', '--join', seed, '--retry', '--join-timeout', '0.5'];
  const child = program.spawn(['agent', '--name', 'a', ...flags]);
  const [line] = (await once(createInterface(child.stderr), 'line')) as [string];
  expect(line).toMatch(/warn no seed accepted this node .*; this node keeps trying$/);
  const members = run(['members', '--name', 'a']);
  expect(members).toMatchObject({ code: 0, out: '', error: expect.stringContaining('no seed') });
});

test('an agent without a terminal ignores SIGHUP', async () => {
  const a = await agent('a');
  a.child.kill('SIGHUP');
  expect(run(['info', '--name', 'a']).code).toBe(0);
  a.child.kill('SIGTERM');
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

test('environment variables set options, with commas between seeds and tags', async () => {
  const a = await agent('a', ['--cluster', 'red']);
  const child = program.spawn(['agent'], {
    env: {
      HEARSAY_NAME: 'b',
      HEARSAY_CLUSTER: 'red',
      HEARSAY_BIND: '127.0.0.1:0',
      HEARSAY_JOIN: `${a.address}, ${await silentAddress()}\n`,
      HEARSAY_TAGS: 'role=worker, zone=1,',
      HEARSAY_ADVERTISE: '',
    },
  });
  expect(await firstLine(child)).toMatch(
    /^hearsay: "b" is up at 127\.0\.0\.1:\d+, 2 members in cluster "red"; control socket /,
  );
  const members = JSON.parse(run(['members', '--name', 'b', '--json']).out) as object[];
  expect(members[1]).toMatchObject({ name: 'b', tags: { role: 'worker', zone: '1' } });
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
  const [json, chinese] = await Promise.all([
    demo(['--json', '--loss', '0.05']),
    demo([], { LANG: 'zh_CN.UTF-8', LC_ALL: '' }),
  ]);
  expect(JSON.parse(json)).toEqual({
    nodes: 3,
    loss: 0.05,
    convergedMs: expect.any(Number),
    suspectedMs: expect.any(Number),
    detectedMs: expect.any(Number),
    rejoinedMs: expect.any(Number),
    halvesMs: expect.any(Number),
    healedMs: expect.any(Number),
    falseSuspicions: expect.any(Number),
  });
  const story = /fir 被杀死[^]*fir 已死[^]*fir 重新启动[^]*ash、elm \| fir[^]*网络恢复/;
  expect(chinese).toMatch(story);
});

test('flags and environment take precedence over a configuration file', async () => {
  const file = join(folder, 'agent.yaml');
  writeFileSync(
    file,
    'name: fromfile\ncluster: red\nbind: 127.0.0.1:1\ntags: {role: worker}\n' +
      `dataDir: data\nsocket: ${join(folder, 'config.sock')}\nlog: silent\n`,
  );
  const child = program.spawn(['agent', '--config', file, '--cluster', 'blue'], {
    env: { HEARSAY_BIND: '127.0.0.1:0' },
  });
  expect(await firstLine(child)).toMatch(
    /"fromfile" is up at 127\.0\.0\.1:\d+, 1 member in cluster "blue"; .*config\.sock$/,
  );
  const socket = ['--socket', join(folder, 'config.sock')];
  const info = JSON.parse(run(['info', '--json', ...socket]).out) as { dataDir: object };
  expect(info.dataDir).toEqual({
    path: join(folder, 'data'),
    logBytes: expect.any(Number),
    values: 0,
    valueBytes: 0,
    blocked: false,
  });
  expect(run(['info', ...socket]).out).toMatch(/^data +\S+data, log of \d+ B$/m);
  expect(run(['members', ...socket]).out).toContain('role=worker');
});

test('an error in a configuration file names file, line and column', () => {
  const file = join(folder, 'wrong.yaml');
  const agentOf = (text: string, ...args: string[]) => {
    writeFileSync(file, text);
    const { code, error } = run(['agent', '--config', file, ...args]);
    return `${code} ${error.replace(file, 'FILE').trim()}`;
  };
  expect(agentOf('nmae: x\n')).toMatch(/^2 hearsay: FILE:1:1: .*nmae/);
  expect(agentOf('name: x\nbind: 0.0.0.0:0\n')).toMatch(/^2 hearsay: FILE:2:7: bind: /);
  expect(agentOf('tuning:\n  helpers: -1\n')).toMatch(/^2 hearsay: FILE:2:12: helpers: /);
  expect(agentOf('name: x\n', '--bind', '0.0.0.0:0')).toMatch(/^2 hearsay: --bind: /);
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
