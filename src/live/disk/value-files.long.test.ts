/** Large values in a data directory are complete or missing, whatever interrupts a write. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { bytesOf } from '../../features/state/entries/value.ts';
import { contentOf } from '../../features/state/entries/content.ts';
import { type Content, isContent, type LogRecord } from '../../core/index.ts';
import { nodeCrypto } from '../net/system-random.ts';
import { DataDir } from './data-dir.ts';

/** The delays after which a directory writes its records, and tries again. */
const FLUSH_MS = 1000;
const RETRY_MS = 10_000;
let folder = '';
let damage: string[] = [];
let blocked: string[] = [];
const open = new Set<DataDir>();

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'hearsay-values-'));
  damage = [];
  blocked = [];
});

afterEach(async () => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  for (const dir of open) await close(dir);
  fs.rmSync(folder, { recursive: true });
});

async function openDir(path = join(folder, 'node')): Promise<DataDir> {
  const dir = await DataDir.open({
    path,
    cluster: 'red',
    name: 'a',
    onDamage: (text) => damage.push(text),
    onBlocked: (isBlocked, why) => blocked.push(isBlocked ? why : 'again'),
  });
  open.add(dir);
  return dir;
}

async function close(dir: DataDir): Promise<void> {
  open.delete(dir);
  await dir.close();
}

const text = (of: string) => new TextEncoder().encode(of);

function value(salt: number, length = 150_000): Content {
  const bytes = new Uint8Array(length).map((_, i) => (i * 7 + (i >> 8) + salt) & 255);
  return contentOf(bytes, nodeCrypto);
}

/** Records as short texts. `V<n>` is the large value with salt n. */
function words(records: Iterable<LogRecord>, known: readonly Content[] = []): string[] {
  return [...records].map((record) => {
    if (!isContent(record)) return new TextDecoder().decode(record).slice(0, 10);
    const { hash } = record.reference;
    const bytes = bytesOf({ kind: 'bytes', ...record.reference, content: record });
    expect(contentOf(bytes, nodeCrypto).reference).toEqual(record.reference);
    return `V${known.findIndex(({ reference }) => reference.hash === hash)}`;
  });
}

const files = (path = join(folder, 'node')) => {
  const values = join(path, 'values');
  return fs.existsSync(values) ? fs.readdirSync(values).toSorted() : [];
};

test('a large value is saved in its own file, and the log refers to it', async () => {
  const [a, b] = [value(0), value(1)];
  const dir = await openDir();
  for (const record of [text('one'), a, text('two'), b, a, text('three')])
    dir.append(record, false);
  await close(dir);
  expect(files()).toEqual([a, b].map(({ reference }) => reference.hash).toSorted());
  expect(fs.statSync(join(folder, 'node', 'log')).size).toBeLessThan(400);
  const again = await openDir();
  expect(words(again.records, [a, b])).toEqual(['one', 'two', 'V1', 'V0', 'three']);
  expect(again.info).toMatchObject({ values: 2, valueBytes: 2 * 151_552 });
  again.setSnapshotSource(() => []);
  expect(again.records).toEqual([]);
});

test('a durable record and the values before it are on disk at once', async () => {
  const dir = await openDir();
  dir.append(value(0), false);
  dir.append(text('generation'), true);
  fs.cpSync(join(folder, 'node'), join(folder, 'copy'), { recursive: true, filter: isNoSocket });
  const copy = await openDir(join(folder, 'copy'));
  expect(words(copy.records, [value(0)])).toEqual(['V0', 'generation']);
});

test('compaction keeps used value files and deletes the others', async () => {
  const values = Array.from({ length: 20 }, (_, i) => value(i, 1_000_000));
  const dir = await openDir();
  let held = values.slice(0, 1);
  dir.setSnapshotSource(() => [...held, text('x')]);
  for (const one of values) dir.append(one, false);
  await close(dir); // 20 MB exceed the limit of unused files.
  expect(files()).toEqual([held[0]!.reference.hash]);

  const next = await openDir();
  held = values.slice(0, 2);
  next.setSnapshotSource(() => [...held, text('x')]);
  next.append(values[1]!, false);
  const written: number[] = [];
  const { writeSync } = fs;
  vi.spyOn(fs, 'writeSync').mockImplementation(((...given: [number, Uint8Array]) => {
    written.push(given[1].length);
    return writeSync(...given);
  }) as typeof fs.writeSync);
  for (let i = 0; i < 10; i++) next.append(new Uint8Array(20_000), false);
  await close(next);
  const bytes = written.reduce((sum, one) => sum + one, 0);
  expect(bytes).toBeLessThan(1_000_000 + 10 * 20_008 + 1000);
  expect(fs.statSync(join(folder, 'node', 'log')).size).toBeLessThan(300);
  expect(files()).toHaveLength(2);
});

test('a value file that does not match its hash is renamed and reported', async () => {
  const values = Array.from({ length: 14 }, (_, i) => value(i, 1000));
  const dir = await openDir();
  for (const one of values) dir.append(one, false);
  dir.append(text('x'), false);
  await close(dir);
  for (const { reference } of values.slice(1, 13)) {
    const path = join(folder, 'node', 'values', reference.hash);
    const bytes = fs.readFileSync(path);
    bytes[500]! ^= 1;
    fs.writeFileSync(path, bytes);
  }
  fs.rmSync(join(folder, 'node', 'values', values[13]!.reference.hash));
  const again = await openDir();
  expect(words(again.records, values)).toEqual(['V0', 'x']);
  expect(damage).toHaveLength(13);
  expect(damage[0]).toMatch(/large value values\/[0-9a-f]{64} is damaged and was renamed/);
  expect(damage.at(-1)).toMatch(/is missing; this node will fetch it from other members/);
  expect(files().filter((name) => name.endsWith('.damaged'))).toHaveLength(10);
  again.append(values[1]!, false); // Another member has sent it again.
  await close(again);
  damage = [];
  expect(words((await openDir()).records, values)).toContain('V1');
});

test('unused value files are deleted at the start, unless the log was damaged', async () => {
  const dir = await openDir();
  dir.append(value(0, 1000), false);
  dir.append(value(1, 1000), false);
  await close(dir);
  const log = join(folder, 'node', 'log');
  fs.truncateSync(log, fs.statSync(log).size - 5); // The last reference is incomplete.
  await close(await openDir());
  expect(damage).toHaveLength(1);
  expect(files()).toHaveLength(2);
  fs.writeFileSync(join(folder, 'node', 'values', `${'0'.repeat(64)}-1.new`), 'half');
  await close(await openDir());
  expect(files()).toEqual([value(0, 1000).reference.hash]);
});

test('a full disk leaves no incomplete file, and all values are written later', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const dir = await openDir();
  dir.append(text('generation'), true);
  dir.setSnapshotSource(() => [value(0), text('k')]);
  const { writeSync } = fs;
  const full = vi.spyOn(fs, 'writeSync').mockImplementation(((...given: [number, Uint8Array]) => {
    if (given[1].length < 30_000) return writeSync(...given);
    throw Object.assign(new Error('as planned'), { code: 'ENOSPC' });
  }) as typeof fs.writeSync);
  dir.append(value(0), false);
  dir.append(text('k'), false);
  expect(() => dir.append(text('generation 2'), true)).toThrow(
    withCode('DATA_DIR_UNUSABLE', 'is full'),
  );
  expect(files()).toEqual([]);
  await vi.advanceTimersByTimeAsync(FLUSH_MS);
  await vi.waitFor(() => expect(blocked).toHaveLength(1), 3000);
  full.mockRestore();
  dir.append(text('generation 3'), true);
  await vi.advanceTimersByTimeAsync(RETRY_MS);
  await vi.waitFor(() => expect(blocked.at(-1)).toBe('again'), { timeout: 30_000 });
  await close(dir);
  expect(words((await openDir()).records, [value(0)])).toEqual(['V0', 'k']);
});

test('records that wait for a value have a limit', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const dir = await openDir();
  dir.setSnapshotSource(() => []);
  const answers: (() => void)[] = [];
  const stalled = vi.spyOn(fs, 'fsync').mockImplementation(((_, done: () => void) => {
    answers.push(done);
  }) as typeof fs.fsync);
  dir.append(value(0), false);
  await vi.advanceTimersByTimeAsync(FLUSH_MS);
  await vi.waitFor(() => expect(answers).toHaveLength(1), { timeout: 30_000 });
  const record = new Uint8Array(2 ** 16 - 8);
  for (let i = 0; i < 1024; i++) dir.append(record, false);
  expect(blocked).toEqual([]);
  dir.append(record, false);
  expect(blocked).toEqual([expect.stringMatching(/64 MB of writes are pending/)]);
  stalled.mockRestore();
  answers[0]!();
  await vi.advanceTimersByTimeAsync(RETRY_MS);
  await vi.waitFor(() => expect(blocked.at(-1)).toBe('again'), { timeout: 30_000 });
});

test('a file in place of the folder is rejected, and undeletable files stay', async () => {
  fs.mkdirSync(join(folder, 'node'));
  fs.writeFileSync(join(folder, 'node', 'values'), '');
  await expect(openDir()).rejects.toMatchObject({ code: 'DATA_DIR_UNUSABLE' });
  fs.rmSync(join(folder, 'node', 'values'));
  const dir = await openDir();
  dir.setSnapshotSource(() => []);
  dir.append(value(0), false);
  dir.append(new Uint8Array(70_000), false);
  const { rmSync } = fs;
  const refusing = vi.spyOn(fs, 'rmSync').mockImplementation((path, options) => {
    if (String(path).includes('/values/')) throw new Error('as planned');
    rmSync(path, options);
  });
  await close(dir);
  refusing.mockRestore();
  expect(files()).toHaveLength(1);
  expect(blocked).toEqual([]);
});

test('replacing thousands of values leaves few files', async () => {
  vi.spyOn(fs, 'fsyncSync').mockImplementation(() => {});
  vi.spyOn(fs, 'fsync').mockImplementation(((_: number, done: () => void) => {
    setImmediate(done);
  }) as typeof fs.fsync);
  const dir = await openDir();
  const held = new Map<number, Content>();
  dir.setSnapshotSource(() => held.values());
  let most = 0;
  for (let i = 0; i < 6000; i++) {
    const bytes = new Uint8Array(1000);
    new DataView(bytes.buffer).setUint32(0, i);
    const own = contentOf(bytes, nodeCrypto);
    held.set(i % 1000, own);
    dir.append(own, i % 300 === 0);
    most = Math.max(most, dir.info.values);
  }
  await close(dir);
  expect(most).toBeLessThan(2 * 4096 + 2 * 1000);
  const again = await openDir();
  expect([...again.records].filter(isContent).length).toBeGreaterThanOrEqual(1000);
  expect(damage).toEqual([]);
});

describe('killed at each call to the file system', () => {
  const values = [value(0), value(1), value(2)];
  const junk = new Uint8Array(30_000).fill(120);

  /** Three instances: write a value, replace it and compact the log, write a durable value. */
  async function runInstances(path: string): Promise<void> {
    const first = await openDir(path);
    first.append(text('s1'), true);
    first.append(values[0]!, false);
    first.append(text('k=V0'), false);
    await close(first);
    const second = await openDir(path);
    second.setSnapshotSource(() => [text('s2'), values[1]!, text('k=V1')]);
    second.append(text('s2'), true);
    second.append(values[1]!, false);
    second.append(text('k=V1'), false);
    for (let i = 0; i < 3; i++) second.append(junk, false);
    await close(second);
    const third = await openDir(path);
    third.append(values[2]!, false);
    third.append(text('k=V2'), false);
    third.append(text('s3'), true);
    await close(third);
  }

  const METHODS = [
    'mkdirSync',
    'openSync',
    'writeSync',
    'write',
    'fsync',
    'fdatasync',
    'fsyncSync',
    'fdatasyncSync',
    'ftruncateSync',
    'renameSync',
    'rmSync',
  ] as const;

  const originals = new Map(METHODS.map((method) => [method, fs[method]]));
  const restore = () => Object.assign(fs, Object.fromEntries(originals));
  afterEach(restore);

  /** Lets all writes fail from one call on, before that call or in the middle of it. */
  function kill(at: number, isHalf: boolean, onKill: () => void): () => number {
    let calls = 0;
    for (const [method, original] of originals) {
      const call = original as (...given: unknown[]) => unknown;
      const failing = (...given: unknown[]): unknown => {
        const number = calls++;
        if (number < at) return call(...given);
        if (number === at) {
          const [fd, data, from, length, position] = given;
          const half = Math.floor(Number(length) / 2);
          try {
            if (isHalf && method === 'writeSync') call(fd, data, from, half, position);
            else if (isHalf && method.endsWith('Sync')) call(...given);
          } catch {
            // The call fails without an effect.
          }
          restore();
          onKill();
          kill(0, false, () => {});
        }
        const error = new Error('killed');
        if (method.endsWith('Sync')) throw error;
        (given.at(-1) as (error: Error) => void)(error);
        return undefined;
      };
      Object.assign(fs, { [method]: failing });
    }
    return () => calls;
  }

  test.each([false, true])('half done: %s', { timeout: 30_000 }, async (isHalf) => {
    const counting = kill(Infinity, false, () => {});
    await runInstances(join(folder, 'whole'));
    const total = counting();
    restore();
    expect(total).toBeGreaterThan(40);
    for (let at = 0; at < total; at++) {
      const [path, copy] = [join(folder, `${at}`), join(folder, `${at} after`)];
      let isKilled = false;
      kill(at, isHalf, () => {
        isKilled = true;
        if (fs.existsSync(path)) fs.cpSync(path, copy, { recursive: true, filter: isNoSocket });
      });
      await runInstances(path).catch(() => {});
      restore();
      expect(isKilled).toBe(true);
      for (const dir of open) await close(dir);
      damage = [];
      const dir = await openDir(copy);
      const found = words(dir.records, values).filter((word) => !word.startsWith('x'));
      const named = found.filter((word) => word.startsWith('k='));
      for (const word of named) expect(found).toContain(word.slice(2));
      expect(damage.filter((report) => report.includes('large value'))).toEqual([]);
      await close(dir);
      await close(await openDir(copy)); // The damaged end is removed now.
      const has = found.filter((word) => word.startsWith('V')).map((word) => Number(word.slice(1)));
      expect(files(copy)).toEqual(has.map((salt) => values[salt]!.reference.hash).toSorted());
      for (const used of [path, copy]) fs.rmSync(used, { recursive: true, force: true });
    }
  });
});

function isNoSocket(path: string): boolean {
  return !fs.lstatSync(path).isSocket();
}
