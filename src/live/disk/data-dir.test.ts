import * as fc from 'fast-check';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import type { LogRecord } from '../../core/index.ts';
import { DataDir } from './data-dir.ts';
import { readLog } from './log-file.ts';

let folder = '';
const open: DataDir[] = [];
let damage: string[] = [];
let blocked: string[] = [];

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'hearsay-data-'));
  damage = [];
  blocked = [];
});

afterEach(async () => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  for (const dir of open.splice(0)) await dir.close();
  fs.rmSync(folder, { recursive: true });
});

async function dataDir(of: { name?: string; cluster?: string; path?: string } = {}) {
  const dir = await DataDir.open({
    path: folder,
    cluster: 'red',
    name: 'a',
    onDamage: (text) => damage.push(text),
    onBlocked: (isBlocked, why) => blocked.push(isBlocked ? why : 'again'),
    ...of,
  });
  open.push(dir);
  return dir;
}

async function close(dir: DataDir): Promise<void> {
  open.splice(open.indexOf(dir), 1);
  await dir.close();
}

/** The delay after which a directory writes its records. */
const FLUSH_MS = 1000;
/** For `vi.waitFor`. */
const WAIT = { timeout: 30_000 };

const record = (text: string) => new TextEncoder().encode(text);
const texts = (records: Iterable<LogRecord>) =>
  [...records].map((bytes) => new TextDecoder().decode(bytes as Uint8Array));
const onDisk = () => texts(readLog(join(folder, 'log'))?.records ?? []);
const fails = (method: 'writeSync' | 'fdatasyncSync' | 'openSync', code: string) =>
  vi.spyOn(fs, method).mockImplementation(() => {
    throw Object.assign(new Error(`${code}: as planned`), { code });
  });

test('saved records are read back in order', async () => {
  const dir = await dataDir({ path: join(folder, 'deep', 'er') });
  expect(dir.records).toEqual([]);
  dir.append(record('one'), true);
  dir.append(record('two'), false);
  dir.append(record(''), false);
  await close(dir);
  expect(texts((await dataDir({ path: join(folder, 'deep', 'er') })).records)).toEqual([
    'one',
    'two',
    '',
  ]);
});

test('a durable record and all records before it are on disk at once', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const dir = await dataDir();
  dir.append(record('one'), false);
  expect(onDisk()).toEqual([]);
  dir.append(record('two'), true);
  expect(onDisk()).toEqual(['one', 'two']);
  dir.append(record('three'), false);
  vi.advanceTimersByTime(1000);
  expect(onDisk()).toEqual(['one', 'two', 'three']);
  vi.useRealTimers();
});

test('a directory belongs to one process and one node', async () => {
  const dir = await dataDir();
  await expect(dataDir()).rejects.toMatchObject({ code: 'DATA_DIR_TAKEN' });
  await close(dir);
  await expect(dataDir({ name: 'b' })).rejects.toMatchObject({ code: 'DATA_DIR_FOREIGN' });
  await expect(dataDir({ cluster: 'blue' })).rejects.toThrow(
    withCode('DATA_DIR_FOREIGN', /"a".*"red"/),
  );
  await dataDir(); // The rejected attempts have left no lock.
});

test('a wrong path or a log of a newer version is rejected with advice', async () => {
  const refuses = async (path: string, text: RegExp) => {
    await expect(dataDir({ path })).rejects.toThrow(withCode('DATA_DIR_UNUSABLE', text));
  };
  const file = join(folder, 'file');
  fs.writeFileSync(file, '');
  await refuses(file, /not a directory; choose another/);
  await refuses(join(file, 'x'), /not a directory; choose another/);
  if (process.platform === 'linux') await refuses('/proc/hearsay', /choose another/);
  fs.writeFileSync(join(folder, 'log'), 'hearsay log 3\nwho knows');
  await refuses(folder, /version 3: use a newer version of hearsay/);
  expect(fs.readFileSync(join(folder, 'log'), 'utf8')).toMatch(/who knows/);
});

test('a directory whose path is too long for a socket is locked, too', async () => {
  const path = join(folder, 'x'.repeat(120));
  await dataDir({ path });
  await expect(dataDir({ path })).rejects.toMatchObject({ code: 'DATA_DIR_TAKEN' });
});

test('a damaged log is read up to the damage, and the rest is moved to a file', async () => {
  const whole = ['one', 'two', 'three', 'four'];
  const first = await dataDir();
  for (const text of whole) first.append(record(text), false);
  await close(first);
  const file = join(folder, 'log');
  const sound = fs.readFileSync(file);
  const headBytes = sound.indexOf('one') - 8;
  const change = fc.oneof(
    fc.record({ cutAt: fc.integer({ min: headBytes, max: sound.length - 1 }) }),
    fc.record({ at: fc.nat({ max: sound.length - 1 }), xor: fc.integer({ min: 1, max: 255 }) }),
    fc.record({ tail: fc.uint8Array({ minLength: 1, maxLength: 30 }) }),
  );
  await fc.assert(
    fc.property(change, async (how) => {
      for (const name of fs.readdirSync(folder)) fs.rmSync(join(folder, name));
      damage = [];
      let data = Buffer.from(sound);
      if ('cutAt' in how) data = data.subarray(0, how.cutAt);
      else if ('tail' in how) data = Buffer.concat([data, how.tail]);
      else data[how.at]! ^= how.xor;
      fs.writeFileSync(file, data);
      let dir: DataDir;
      try {
        dir = await dataDir();
      } catch (error) {
        // The damage changed the version.
        expect(String(error)).toContain('its log uses format version');
        return;
      }
      const read = texts(dir.records);
      expect(read).toEqual(whole.slice(0, read.length));
      const aside = fs.readdirSync(folder).filter((name) => name.startsWith('log.damaged'));
      expect(damage.length).toBe(aside.length);
      const kept = aside.map((name) => fs.readFileSync(join(folder, name)));
      // The log and the damaged part together have all bytes.
      const stayed = kept[0]?.length === data.length ? Buffer.alloc(0) : fs.readFileSync(file);
      expect(Buffer.concat([stayed, ...kept])).toEqual(data);
      dir.append(record('five'), true);
      await close(dir);
      const next = await dataDir();
      expect(texts(next.records)).toEqual([...read, 'five']);
      await close(next);
      expect(damage.length).toBe(aside.length);
    }),
    { numRuns: 60 },
  );
});

test('after many incomplete writes the ten newest damaged parts are kept', async () => {
  for (let time = 1; time <= 25; time++) {
    const dir = await dataDir();
    dir.append(record(`${time}`), true);
    await close(dir);
    fs.appendFileSync(join(folder, 'log'), `torn ${time}`);
  }
  const dir = await dataDir();
  expect(texts(dir.records)).toEqual(Array.from({ length: 25 }, (_, i) => `${i + 1}`));
  const aside = fs.readdirSync(folder).filter((name) => name.startsWith('log.damaged'));
  const kept = aside.map((name) => fs.readFileSync(join(folder, name), 'utf8')).sort();
  expect(kept).toEqual(Array.from({ length: 10 }, (_, i) => `torn ${i + 16}`));
  expect(damage).toHaveLength(25);
  expect(damage[9]).not.toContain('the oldest');
  expect(damage[24]).toContain(
    `the oldest such file was deleted (${join(folder, 'log.damaged-15')});`,
  );
});

test('a log that has grown is compacted, and records saved meanwhile follow', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const dir = await dataDir();
  const state = ['generation', 'neighbour'];
  let during = 0;
  dir.setSnapshotSource(function* () {
    yield* state.map(record);
    dir.append(record(`during ${++during}`), during % 2 === 0);
  });
  for (let round = 1; round <= 4; round++) {
    dir.append(new Uint8Array(60_000), false);
    dir.append(new Uint8Array(60_000), true);
    await vi.advanceTimersByTimeAsync(FLUSH_MS);
    await vi.waitFor(() => expect(dir.info.logBytes).toBeLessThan(200), WAIT);
    dir.append(record('last'), true);
    expect(onDisk()).toEqual([...state, `during ${round}`, 'last']);
    expect(dir.info.logBytes).toBe(fs.statSync(join(folder, 'log')).size);
  }
});

test('a large log is compacted while the process goes on', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const dir = await dataDir();
  const records = Array.from({ length: 800 }, () => new Uint8Array(10_000));
  dir.setSnapshotSource(() => records);
  dir.append(new Uint8Array(60_000), false);
  dir.append(new Uint8Array(60_000), true);
  const { fdatasync } = fs;
  let pieces = 0;
  vi.spyOn(fs, 'fdatasync').mockImplementation((...given: Parameters<typeof fdatasync>) => {
    pieces++;
    fdatasync(...given);
  });
  await vi.advanceTimersByTimeAsync(FLUSH_MS);
  await vi.waitFor(() => expect(dir.info.logBytes).toBeGreaterThan(8_000_000), WAIT);
  expect(pieces).toBeGreaterThanOrEqual(8);
});

test('on a full disk durable records throw, and the others are written later', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const dir = await dataDir();
  dir.setSnapshotSource(() => ['all', 'compacted'].map(record));
  dir.append(record('one'), true);
  const full = fails('writeSync', 'ENOSPC');
  const alsoFull = vi.spyOn(fs, 'write').mockImplementation((...given: unknown[]) => {
    (given.at(-1) as (error: Error) => void)(Object.assign(new Error('full'), { code: 'ENOSPC' }));
  });
  dir.append(record('two'), false);
  vi.advanceTimersByTime(1000);
  expect(blocked).toEqual([expect.stringMatching(/disk is full/)]);
  expect(dir.info.blocked).toBe(true);
  dir.append(record('three'), false);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(blocked).toHaveLength(1); // Reported once.
  expect(() => dir.append(record('generation'), true)).toThrow(withCode('DATA_DIR_UNUSABLE'));
  expect(onDisk()).toEqual(['one']);
  full.mockRestore();
  alsoFull.mockRestore();
  dir.append(record('generation'), true);
  expect(onDisk()).toEqual(['one', 'generation']);
  await vi.advanceTimersByTimeAsync(10_000);
  await vi.waitFor(() => expect(blocked.slice(1)).toEqual(['again']), WAIT);
  expect(onDisk()).toEqual(['all', 'compacted']);
  dir.append(record('four'), true);
  expect(onDisk()).toEqual(['all', 'compacted', 'four']);
});

test('a disk that does not answer counts as failed, and leaving does not wait for it', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const dir = await dataDir();
  dir.setSnapshotSource(() => ['all'].map(record));
  const answers: (() => void)[] = [];
  const stalled = vi.spyOn(fs, 'fdatasync').mockImplementation(((_, done: () => void) => {
    answers.push(done);
  }) as typeof fs.fdatasync);
  dir.append(new Uint8Array(60_000), false);
  dir.append(new Uint8Array(60_000), false);
  await vi.advanceTimersByTimeAsync(FLUSH_MS);
  await vi.waitFor(() => expect(answers).toHaveLength(1), WAIT);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(blocked).toEqual([expect.stringMatching(/not responded for 10 s/)]);
  expect(answers).toHaveLength(1); // No further attempt while the first one waits.
  stalled.mockRestore();
  answers[0]!();
  await vi.waitFor(() => expect(blocked.slice(1)).toEqual(['again']), WAIT);

  vi.spyOn(fs, 'fdatasync').mockImplementation(() => {});
  dir.append(new Uint8Array(60_000), false);
  dir.append(new Uint8Array(60_000), false);
  const closed = close(dir);
  await vi.advanceTimersByTimeAsync(10_000);
  await closed;
});

test('a failed write leaves no incomplete frame', async () => {
  const dir = await dataDir();
  dir.append(record('one'), true);
  const { writeSync } = fs;
  let calls = 0;
  vi.spyOn(fs, 'writeSync').mockImplementation(((fd: number, data: Uint8Array, at: number) => {
    if (++calls > 1) throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    return writeSync(fd, data, at, 5, fs.fstatSync(fd).size);
  }) as typeof fs.writeSync);
  expect(() => dir.append(record('two'), true)).toThrow(withCode('DATA_DIR_UNUSABLE', 'full'));
  vi.restoreAllMocks();
  expect(readLog(join(folder, 'log'))?.damaged).toHaveLength(0);
  expect(onDisk()).toEqual(['one']);
});

test('a durable record throws if the disk cannot sync', async () => {
  const dir = await dataDir();
  fails('fdatasyncSync', 'EIO');
  expect(() => dir.append(record('generation'), true)).toThrow(
    withCode('DATA_DIR_UNUSABLE', /replace.*EIO/),
  );
});

test('sync resolves when the disk has confirmed, and serves many callers at once', async () => {
  const dir = await dataDir();
  const fdatasync = vi.spyOn(fs, 'fdatasync');
  const names = ['a', 'b', 'c', 'd'];
  await Promise.all(names.map(async (name) => (dir.append(record(name), false), dir.sync())));
  expect(onDisk()).toEqual(names);
  // An abandoned compaction of an earlier test may sync its own file.
  const files = fdatasync.mock.calls.map(([fd]) => fd);
  expect(files.filter((fd) => fd === files[0])).toHaveLength(2);
});

test('sync rejects while the disk is full', async () => {
  const dir = await dataDir();
  fails('writeSync', 'ENOSPC');
  dir.append(record('a'), false);
  await expect(dir.sync()).rejects.toMatchObject({ code: 'DATA_DIR_UNUSABLE' });
  await expect(dir.sync()).rejects.toMatchObject({ code: 'DATA_DIR_UNUSABLE' });
});
