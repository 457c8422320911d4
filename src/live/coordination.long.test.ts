/** Messages, votes and waiting writes on real sockets and disks. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { joinCluster } from './join-cluster.ts';
import type { Cluster } from '../cluster/cluster.ts';

const nodes: Cluster[] = [];
const secret = Buffer.alloc(32, 7).toString('base64');
let folder = '';

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'hearsay-'));
});

afterEach(async () => {
  vi.restoreAllMocks();
  await Promise.all(nodes.splice(0).map(async (node) => node.leave()));
  fs.rmSync(folder, { recursive: true });
});

async function start(name: string, directory = name) {
  const seeds = nodes.filter(({ phase }) => phase === 'running').map(({ self }) => self.address);
  const node = await joinCluster({
    name,
    bind: '127.0.0.1:0',
    seeds,
    secret,
    dataDir: join(folder, directory),
  });
  nodes.push(node);
  return node;
}

function backUp(name: string) {
  fs.cpSync(join(folder, name), join(folder, 'backup'), {
    recursive: true,
    filter: (path) => !path.includes('lock-'),
  });
}

test('two members that send to each other at once keep the order', async () => {
  const pair = [await start('a'), await start('b')];
  const sizes = Array.from({ length: 2000 }, (_, i) => (i % 500 === 0 ? 2 ** 20 : i));
  const received = await Promise.all(
    pair.map(async (node, i) => {
      const got: number[] = [];
      node.receive<Uint8Array>('size', ({ payload }) => got.push(payload.length));
      await Promise.all(
        sizes.map(async (size) =>
          node.send(pair[1 - i], 'size', new Uint8Array(size), { timeoutMs: 60_000 }),
        ),
      );
      return got;
    }),
  );
  expect(received).toEqual([sizes, sizes]);
});

test.each([
  ['a', 'elsewhere'],
  ['backup', 'no-majority'],
])('a voter restarts from the directory %s', async (directory, result) => {
  const first = await start('a');
  const job = { due: Date.now(), voters: ['a'] };
  backUp('a');
  expect(await first.runOnce('job', job, vi.fn())).toBe('ran');
  await first.leave();
  await setTimeout(2);
  expect(await (await start('a', directory)).runOnce('job', job, vi.fn())).toBe(result);
});

test('with a full disk, a node votes but refuses durable writes', async () => {
  const a = await start('a');
  vi.spyOn(fs, 'writeSync').mockImplementation(() => {
    throw Object.assign(new Error('full'), { code: 'ENOSPC' });
  });
  expect(await a.runOnce('job', { due: Date.now(), voters: ['a'] }, vi.fn())).toBe('ran');
  await expect(a.map.set('k', 1, { durable: true })).rejects.toMatchObject({
    code: 'DATA_DIR_UNUSABLE',
  });
  expect(a.phase).toBe('running');
});

test('a durable large value is in the directory when its write resolves', async () => {
  const first = await start('a');
  const value = 'x'.repeat(300_000);
  await first.state.set('k', value, { durable: true, timeoutMs: 60_000 });
  backUp('a');
  await first.leave();
  expect((await start('a', 'backup')).state.get('k')).toBe(value);
});
