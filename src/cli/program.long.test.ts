/** The compiled program, run as a process. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import { firstLine, Program } from '../../test/support/program.ts';
import { silentAddress } from '../../test/support/silent-address.ts';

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
  expect(help.out).toMatch(/^Try:\n[^]*\nRun a cluster:\n {2}agent /);
  expect(run(['help', 'sim', 'converge']).out).toMatch(/^Usage: hearsay sim converge /);
  for (const command of ['agent', 'members', 'join', 'leave', 'evict', 'info', 'demo']) {
    expect(run([command, '--help']).out).toMatch(/Examples?:\n {2}(?:\w+=\S+ )?hearsay /);
  }
  expect(run(['--version']).out).toMatch(/^\d+\.\d+\.\d+\n$/);
});

test('without an agent, commands exit with 3 and name the socket', () => {
  for (const args of [['members'], ['info'], ['leave'], ['join', 'a:1'], ['evict', 'a']]) {
    const { code, error } = run([...args, '--name', 'nobody']);
    expect(code).toBe(3);
    expect(error).toMatch(/nobody\.sock.*hearsay agent.*joinCluster/);
  }
});

test('without --name, an error says which agent was assumed and lists the others', async () => {
  expect(run(['info']).error).toContain(`the host name is assumed: "${hostname()}"; start one`);
  await agent('m1');
  await agent('m 2');
  const { code, error } = run(['info']);
  expect(code).toBe(3);
  expect(error).toMatch(/^hearsay: several daemons are running/);
  expect(error).toContain(
    `"${hostname()}"; other daemons on this machine: m 2, m1; choose one with --name`,
  );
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
  expect(unknown.error).toMatch(/"nobody": .*--all/);
  expect(run(['evict', 'nobody', '--name', 'a'])).toMatchObject({ code: 1, out: '' });
  expect(run(['evict', 'a', '--name', 'a'])).toMatchObject({
    code: 1,
    error: expect.stringContaining('`hearsay leave`'),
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

test('an agent that waits for its seeds says so', async () => {
  const seed = await silentAddress();
  const flags = ['--bind', '127.0.0.1:0', '--join', seed, '--retry', '--join-timeout', '0.5'];
  const child = program.spawn(['agent', '--name', 'a', ...flags]);
  const [line] = (await once(createInterface(child.stderr), 'line')) as [string];
  expect(line).toMatch(/warn no seed accepted this node .*; this node will keep trying$/);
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
  expect(agentOf('tuning:\n  packetBytesMax: 999\n')).toMatch(/^2 hearsay: FILE:2:19: .*1,?024/);
  expect(agentOf('name: x\n', '--bind', '0.0.0.0:0')).toMatch(/^2 hearsay: --bind: /);
});

test.each(['--config', '--http-token-file'])('an error about the file of %s names it', (flag) => {
  for (const path of [join(folder, 'missing.txt'), folder, '']) {
    const { code, error } = run(['agent', '--bind', '127.0.0.1:0', '--http', '0', flag, path]);
    expect([code, error]).toEqual([2, expect.stringMatching(`^hearsay: ${flag}: `)]);
  }
});
