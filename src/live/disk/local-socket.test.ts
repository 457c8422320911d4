import { once } from 'node:events';
import fs from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { AppProcess } from '../../../test/support/app-process.ts';
import { ensureBuilt } from '../../../test/support/ensure-built.ts';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { retryWhileBusy } from './disk.ts';
import { connectTo, isListening, listenAt } from './local-socket.ts';
import { boundIn, shortPathTo } from './short-path.ts';

const top = temporaryFolder();
const systemError = (code: string) => Object.assign(new Error(code), { code });
afterEach(() => void vi.restoreAllMocks());

test('a socket works in a folder with a long path, and leaves no file', async () => {
  const folder = fs.mkdtempSync(join(top, 'é'.repeat(60)));
  const path = join(folder, 'a.sock');
  const server = createServer((socket) => socket.end('hello'));
  const remove = listenAt(server, path);
  expect(fs.readdirSync(folder)).toContain('a.sock');
  expect(String(await once(connectTo(path), 'data'))).toBe('hello');
  remove();
  server.close();
  expect([await isListening(path), fs.readdirSync(folder)]).toEqual([false, []]);
});

test('macOS needs a link for a path that Linux still takes', () => {
  const folder = `/${'x'.repeat(96)}`;
  const path = `${folder}/a.sock`;
  expect(shortPathTo(path, 'linux').path).toBe(path);
  const short = shortPathTo(path, 'darwin');
  const link = join(short.path, '..');
  expect(fs.readlinkSync(link)).toBe(folder);
  expect(boundIn(folder, [short.path, `${folder}2/a.sock`])).toEqual([short.path]);
  short.release();
  expect(fs.lstatSync(link, { throwIfNoEntry: false })).toBeUndefined();
});

test('a paused process listens, however often it is asked', async () => {
  ensureBuilt();
  const path = join(top, 'paused.sock');
  const module = new URL('../../../dist/live/disk/local-socket.js', import.meta.url);
  const script = `import(process.argv[1]).then(({ listenAt }) => {
    listenAt(net.createServer(), process.argv[2]);
    console.log('ready');
  })`;
  const app = new AppProcess(['-e', script, module.href, path]);
  onTestFinished(async () => app.kill());
  await app.line(/ready/);
  app.child.kill('SIGSTOP');
  for (let i = 0; i < 600; i++) expect(await isListening(path)).toBe(true);
  await app.kill();
  expect(await isListening(path)).toBe(false);
});

/** Gives `open` the flags O_EXLOCK and O_SHLOCK, as open(2) of macOS describes them. */
function imitateLocks(): Set<unknown> {
  const [open, locked] = [fs.openSync, new Set()];
  vi.spyOn(fs, 'openSync').mockImplementation((path, flags, mode) => {
    if (typeof flags !== 'number') return open(path, flags, mode);
    if (flags & 0x30 && locked.has(path)) throw systemError('EAGAIN');
    if (flags & 0x20) locked.add(path);
    return open(path, flags & ~0x30, mode);
  });
  return locked;
}

test('on macOS, a socket that refuses counts as long as its process holds a file', async () => {
  const locked = imitateLocks();
  const folder = fs.mkdtempSync(join(top, 'm'));
  const [path, server] = [join(folder, 'a'), createServer()];
  const remove = listenAt(server, path, 'darwin');
  // The file of a closed socket refuses, like a socket with a full backlog.
  fs.renameSync(path, `${path}2`);
  server.close();
  fs.renameSync(`${path}2`, path);
  expect(await isListening(path, 'linux')).toBe(false);
  expect(await isListening(path, 'darwin')).toBe(true);
  locked.clear();
  expect(await isListening(path, 'darwin')).toBe(false);
  remove();
  expect(fs.readdirSync(folder)).toEqual([]);
});

test('only Windows tries a refused file again, and not for ever', () => {
  const refused = (times: number) => (): string => {
    if (times-- > 0) throw systemError('EPERM');
    return 'done';
  };
  expect(retryWhileBusy(refused(2), 'win32')).toBe('done');
  expect(() => retryWhileBusy(refused(1), 'darwin')).toThrow('EPERM');
  expect(() => retryWhileBusy(refused(Infinity), 'win32')).toThrow('EPERM');
});
