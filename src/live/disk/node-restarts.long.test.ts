/** Nodes with a data directory after restarts, kills and disk failures. */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FakeDns } from '../../../test/live/discovery/fake-dns.ts';
import { joinForTest } from '../../../test/live/join-for-test.ts';
import { Program } from '../../../test/support/program.ts';
import { withCode } from '../../../test/support/with-code.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { JoinClusterOptions } from '../../cluster/options/join-cluster-options.ts';
import { readLog } from './log-file.ts';

const program = new Program();
let folder = '';

beforeEach(() => {
  folder = fs.mkdtempSync(join(program.folder, 'data-'));
});

afterEach(() => vi.restoreAllMocks());

async function start(name: string, options: Partial<JoinClusterOptions> = {}): Promise<Cluster> {
  return joinForTest({ name, bind: '127.0.0.1:0', dataDir: join(folder, name), ...options });
}

/** Starts the command line program. */
async function agent(name: string, ...more: string[]) {
  const ready = await program.agent(name, ['--data-dir', join(folder, name), ...more]);
  return ready as typeof ready & { start: number };
}

test('a node with another key than its saved members says why it starts alone', async () => {
  const secret = Buffer.alloc(32, 1).toString('base64');
  const a = await start('a', { secret });
  const b = await start('b', { secret, seeds: [a.self.address] });
  await b.leave();
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (text: string) => warnings.push(text) };
  const other = Buffer.alloc(32, 3).toString('base64');
  expect((await start('b', { secret: other, logger })).members.size).toBe(1);
  expect(warnings).toContain(`seed ${a.self.address} shares no key with this node`);
  expect(warnings.join()).toMatch(
    /new cluster, because .* rejected it: check that the `secret` option/,
  );
  expect(warnings.join()).not.toContain('does not answer');
});

test('a killed agent rejoins with only its data directory', async () => {
  const a = await start('a', { leaveTimeoutMs: 0 });
  const [b, c] = [await agent('b', '--join', a.self.address), await agent('c')];
  expect(c.members).toBe(1);
  expect(b.members).toBe(2);
  const events = a.events();
  b.child.kill('SIGKILL');
  await b.ended;
  const again = await agent('b');
  expect(again.members).toBe(2);
  expect(again.start).toBeGreaterThan(b.start);
  for await (const event of events) {
    if (event.type !== 'member-rejoined') continue;
    expect(event).toMatchObject({ member: { name: 'b', start: again.start }, why: 'restarted' });
    break;
  }
});

test('the generation rises after a restart, even if the clock was set back by a year', async () => {
  const a = await start('a');
  const first = a.self.start;
  await a.leave();
  const now = Date.now;
  vi.spyOn(Date, 'now').mockImplementation(() => now() - 365 * 86_400_000);
  const alone = await start('a');
  expect(alone.self.start).toBe(first + 1);
  await alone.join();
  await alone.leave();
  await alone.join(); // A new instance in the same process reads the directory, too.
  expect(alone.self.start).toBe(first + 2);
});

test('nodes that all restart at once find each other through their directories', async () => {
  const a = await start('a');
  const b = await start('b', { seeds: [a.self.address], bind: '127.0.0.1:0' });
  const bindA = a.self.address;
  const bindB = b.self.address;
  await expect.poll(() => a.members.size).toBe(2);
  await Promise.all([a.leave(), b.leave()]);
  const both = await Promise.all([start('a', { bind: bindA }), start('b', { bind: bindB })]);
  await expect
    .poll(() => both.map(({ members }) => members.size), { timeout: 30_000 })
    .toEqual([2, 2]);
});

test('if seed names do not resolve, the node joins through saved addresses', async () => {
  const dns = await FakeDns.open();
  try {
    const a = await start('a');
    const b = await start('b', { seeds: [a.self.address] });
    await b.leave();
    const names = { seeds: ['gone.internal'], dns: [dns.server] };
    const again = await start('b', names);
    expect([...again.members].map(({ name }) => name).sort()).toEqual(['a', 'b']);
    expect(dns.questions).toBeGreaterThan(0);
    const joining = start('c', { ...names, joinTimeoutMs: 2000 }); // Without saved addresses.
    await expect(joining).rejects.toThrow(withCode('JOIN_TIMEOUT', /gone\.internal .*ENOTFOUND/));
  } finally {
    await dns.close();
  }
});

test('a node whose generation cannot be saved does not join', async () => {
  const a = await start('a');
  vi.spyOn(fs, 'fdatasyncSync').mockImplementation(() => {
    throw Object.assign(new Error('as planned'), { code: 'ENOSPC' });
  });
  const told: string[] = [];
  const logger = { debug() {}, info: (text: string) => told.push(text), warn() {}, error() {} };
  const joining = start('b', { seeds: [a.self.address], logger });
  await expect(joining).rejects.toThrow(withCode('DATA_DIR_UNUSABLE', 'is full'));
  expect(told.filter((text) => text.startsWith('joined'))).toEqual([]);
  expect([...a.members].map(({ name }) => name)).toEqual(['a']);
  vi.restoreAllMocks();
  await start('b', { seeds: [a.self.address] }); // The directory is unlocked again.
});

test('a node that cannot open its sockets unlocks the directory', async () => {
  const a = await start('a');
  await expect(start('b', { bind: a.self.address })).rejects.toMatchObject({ code: 'PORT_IN_USE' });
  await start('b');
  await expect(start('b')).rejects.toMatchObject({ code: 'DATA_DIR_TAKEN' });
});

test('a node on a full disk continues and reports it', async () => {
  const a = await start('a');
  const events = a.events();
  const full = vi.spyOn(fs, 'writeSync').mockImplementation(() => {
    throw Object.assign(new Error('as planned'), { code: 'ENOSPC' });
  });
  await joinForTest({ name: 'b', bind: '127.0.0.1:0', seeds: [a.self.address] });
  for await (const event of events) if (event.type === 'saving-blocked') break;
  full.mockRestore();
  expect(a.phase).toBe('running');
  await a.leave(); // Leaving writes the missing records.
  const saved = readLog(join(folder, 'a', 'log'))?.records ?? [];
  expect(saved.map((record) => record[0])).toEqual([1, 2, 3, 22]);
});

test('large values survive a restart in their own files', async () => {
  const a = await start('a');
  const bytes = new Uint8Array(3_000_000).map((_, i) => (i * 7 + (i >> 9)) & 255);
  a.state.set('mine', bytes);
  await a.map.set('shared', bytes);
  await a.leave();
  expect(fs.readdirSync(join(folder, 'a', 'values'))).toHaveLength(1);
  expect(fs.statSync(join(folder, 'a', 'log')).size).toBeLessThan(2000);
  const again = await start('a');
  for (const value of [again.state.get('mine'), again.map.get('shared')]) {
    expect(Buffer.compare(value as Uint8Array, bytes)).toBe(0);
  }
});
