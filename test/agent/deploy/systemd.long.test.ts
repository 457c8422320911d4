/** The agent as a service of systemd: `examples/deploy/hearsay.service`. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { root } from '../../support/ensure-built.ts';
import { Program } from '../../support/program.ts';
import { skipWithout } from '../../support/required-tool.ts';

const program = new Program();
const { folder } = program;

test('the unit is valid and restricts the agent', (context) => {
  skipWithout(context, 'systemd-analyze');
  const unit = join(folder, 'hearsay.service');
  const text = readFileSync(join(root, 'examples/deploy/hearsay.service'), 'utf8');
  // The program must exist where the unit expects it.
  writeFileSync(unit, text.replace('/usr/bin/hearsay', process.execPath));
  const analyze = (...args: string[]) =>
    spawnSync('systemd-analyze', [...args, unit], { encoding: 'utf8' });
  expect(analyze('verify')).toMatchObject({ status: 0, stdout: '', stderr: '' });
  // 100 is no restriction at all.
  expect(analyze('security', '--offline=true', '--threshold=20').status).toBe(0);
});

test('an agent reports to systemd when it has joined, and its commands cannot', async () => {
  const [bin, calls] = [join(folder, 'bin'), join(folder, 'calls')];
  mkdirSync(bin);
  writeFileSync(join(bin, 'systemd-notify'), `#!/bin/sh\necho "$@" > ${calls}\n`, { mode: 0o755 });
  const env = { PATH: `${bin}${delimiter}${process.env['PATH']}`, NOTIFY_SOCKET: '/run/notify' };
  const on = ['--on', 'socket=echo "socket: $NOTIFY_SOCKET"'];
  await program.agent('a', on, { env });
  await vi.waitFor(() => expect(readFileSync(calls, 'utf8')).toBe('--ready\n'), 20_000);
  expect(program.run(['query', 'socket', '--name', 'a']).out).toMatch(/^a +socket:$/m);
});

test('the manual puts the key where the unit lets the agent rotate it', async () => {
  const manual = readFileSync(join(root, 'docs/guide/agent.md'), 'utf8');
  const unit = readFileSync(join(root, 'examples/deploy/hearsay.service'), 'utf8');
  const state = join(folder, 'var/lib', /^StateDirectory=(.*)/m.exec(unit)![1]!);
  const file = join(folder, /`secretFile: (\S+)`/.exec(manual)![1]!);
  const key = program.run(['keygen']).out;
  mkdirSync(state, { recursive: true, mode: 0o700 });
  writeFileSync(file, key, { mode: 0o600 });
  await program.agent('a', ['--data-dir', state, '--secret-file', file]);
  expect(program.run(['keys', 'rotate', '--name', 'a'])).toMatchObject({ code: 0 });
  expect(readFileSync(file, 'utf8')).not.toContain(key);
});

test('the agent caches its code in the folder that the unit creates', async () => {
  const unit = readFileSync(join(root, 'examples/deploy/hearsay.service'), 'utf8');
  const cache = join(folder, 'var/cache', /^CacheDirectory=(.*)/m.exec(unit)![1]!);
  mkdirSync(cache, { recursive: true, mode: 0o755 });
  const env = { XDG_CACHE_HOME: join(folder, /XDG_CACHE_HOME=(\S+)/.exec(unit)![1]!) };
  const { child, ended } = await program.agent('a', [], { env });
  child.kill();
  await ended;
  expect(readdirSync(join(cache, 'hearsay'))).toHaveLength(1);
});
