import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join as joinPath } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { joinForTest } from '../../test/live/join-for-test.ts';
import { SILENT } from '../core/logger.ts';

const join = async (cluster: string = randomUUID()) => joinForTest({ cluster, oneMachine: true });

test('two nodes hold more locks than a packet has room for', async () => {
  const cluster = randomUUID();
  const nodes = [await join(cluster), await join(cluster)];
  const names = Array.from({ length: 200 }, (_, i) => String(i).padEnd(128, '-'));
  let held = 0;
  let release = () => {};
  const allHeld = new Promise<void>((resolve) => (release = resolve));
  const hold = () => (++held === names.length ? release() : allHeld);
  await Promise.all(names.map((name, i) => nodes[i % 2]!.lock(name, hold)));
  expect(held).toBe(200);
});

test('nodes that count in the map under a lock lose no update', async () => {
  const options = { cluster: randomUUID(), oneMachine: true, logger: SILENT };
  const nodes = [
    await joinForTest(options),
    await joinForTest(options),
    await joinForTest(options),
  ];
  const count = async (node: (typeof nodes)[0]): Promise<void> => {
    for (let i = 0; i < 100; i++)
      await node.lock('n', () => void node.map.set('n', (node.map.get<number>('n') ?? 0) + 1));
  };
  await Promise.all(nodes.map(count));
  expect(await nodes[0]!.lock('n', () => nodes[0]!.map.get('n'))).toBe(300);
});

test('a singleton that has blocked beyond its lease cannot write to the map', async () => {
  const node = await joinForTest({ cluster: randomUUID(), oneMachine: true, logger: SILENT });
  const outcome = await new Promise((resolve) => {
    const write = async (): Promise<void> => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
      resolve(await node.map.set('n', 1).catch(({ code }) => code));
    };
    node.singleton('n', write, { leaseMs: 1000 });
  });
  expect([outcome, node.map.has('n')]).toEqual(['LOCK_LOST', false]);
});

test.for(['deleted', 'emptied'])(
  'a data directory that is %s is not awaited',
  { timeout: 60_000 },
  async (how) => {
    const folder = mkdtempSync(joinPath(tmpdir(), 'hearsay-copies-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const options = { cluster: randomUUID(), oneMachine: true, logger: SILENT };
    const count = async (name: string): Promise<unknown> => {
      const node = await joinForTest({ ...options, dataDir: joinPath(folder, name) });
      const add = () => node.map.set('n', (node.map.get<number>('n') ?? 0) + 1);
      const outcome = await node.lock('n', add).then(() => node.map.get('n'), String);
      await node.leave();
      return outcome;
    };
    expect([await count('a'), await count('a')]).toEqual([1, 2]);
    expect(await count('b')).toContain(`the data directory ${joinPath(folder, 'a')} of`);
    rmSync(joinPath(folder, 'a', how === 'deleted' ? '' : 'log'), { recursive: true });
    expect(await count(how === 'deleted' ? 'b' : 'a')).toBe(1);
  },
);
