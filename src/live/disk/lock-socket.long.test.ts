import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { LockSocket } from './lock-socket.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hearsay-lock-'));
});

afterEach(() => rmSync(folder, { recursive: true }));

test('a folder can be locked again after its release', async () => {
  const first = await LockSocket.acquire(folder);
  expect(first).toBeDefined();
  expect(await LockSocket.acquire(folder)).toBe(undefined);
  expect(readdirSync(folder)).toHaveLength(1);
  await first?.release();
  expect(readdirSync(folder)).toEqual([]);
  const next = await LockSocket.acquire(folder);
  expect(next).toBeDefined();
  await next?.release();
});

test('of many simultaneous attempts at most one gets the lock', async () => {
  let won = 0;
  for (let round = 0; round < 5; round++) {
    const all = await Promise.all(
      Array.from({ length: 4 }, async () => LockSocket.acquire(folder)),
    );
    const held = all.filter((one) => one !== undefined);
    expect(held.length).toBeLessThanOrEqual(1);
    won += held.length;
    for (const one of held) await one.release();
  }
  expect(won).toBeGreaterThan(0);
});

test('a killed process loses the lock, a stopped one keeps it', async () => {
  const path = join(folder, 'lock-00c0ffee');
  const script = `require('net').createServer().listen(process.argv[1], () => console.log(1))`;
  const child = spawn(process.execPath, ['-e', script, path], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child.stdout, 'data');
  expect(await LockSocket.acquire(folder)).toBe(undefined);
  child.kill('SIGSTOP');
  expect(await LockSocket.acquire(folder)).toBe(undefined);
  child.kill('SIGKILL');
  await once(child, 'exit');
  const lock = await LockSocket.acquire(folder);
  expect(lock).toBeDefined();
  expect(readdirSync(folder)).not.toContain('lock-00c0ffee');
  await lock?.release();
});
