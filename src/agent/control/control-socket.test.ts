import { mkdtempSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { isListening } from '../../live/disk/local-socket.ts';
import { listenOn } from './control-socket.ts';
import { socketPaths } from './socket-path.ts';

const folder = temporaryFolder();
const servers: Server[] = [];

function server(): Server {
  const made = createServer();
  servers.push(made);
  return made;
}

afterEach(async () => {
  await Promise.all(
    servers.splice(0).map(async (one) => new Promise((resolve) => one.close(resolve))),
  );
});

test('only the user of the agent can open the socket', async () => {
  const path = join(mkdtempSync(join(folder, 'x')), 'a.sock');
  await listenOn(server(), path);
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test('the socket of a running agent is not replaced', async () => {
  const path = join(mkdtempSync(join(folder, 'x')), 'a.sock');
  await listenOn(server(), path);
  const second = listenOn(server(), path);
  await expect(second).rejects.toThrow(withCode('SOCKET_TAKEN', path));
});

/** Leaves a socket file without a process, as a killed agent does. */
async function deadSocket(): Promise<string> {
  const path = join(mkdtempSync(join(folder, 'x')), 'a.sock');
  const dead = createServer();
  await listenOn(dead, `${path}.first`);
  renameSync(`${path}.first`, path); // Closing deletes only the first name.
  await new Promise((resolve) => dead.close(resolve));
  return path;
}

test('of two agents that replace the socket of a killed one, one gets it', async () => {
  const path = await deadSocket();
  const both = await Promise.allSettled([listenOn(server(), path), listenOn(server(), path)]);
  expect(both.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  expect(both.find(({ status }) => status === 'rejected')).toMatchObject({
    reason: { code: 'SOCKET_TAKEN' },
  });
  expect(await isListening(path)).toBe(true);
});

test('a file that is not a socket is not replaced', async () => {
  const path = join(mkdtempSync(join(folder, 'x')), 'notes.txt');
  writeFileSync(path, 'mine');
  await expect(listenOn(server(), path)).rejects.toMatchObject({ code: 'SOCKET_UNUSABLE' });
  expect(statSync(path).size).toBe(4);
});

test('a path that is too long is rejected', async () => {
  const path = join(folder, 'x'.repeat(120));
  await expect(listenOn(server(), path)).rejects.toThrow(
    withCode('SOCKET_UNUSABLE', /bytes.*--socket/),
  );
  const gone = join(folder, 'no', 'such', 'folder', 'a.sock');
  await expect(listenOn(server(), gone)).rejects.toThrow(
    withCode('SOCKET_UNUSABLE', /folder \S*such\/folder,/),
  );
});

test('the default paths have the name of the node and are in the folders of the user', () => {
  // A container may use a number without a name in /etc/passwd.
  const getuid = vi.spyOn(process, 'getuid').mockReturnValue(1_000_650_000);
  const shared = join(tmpdir(), 'hearsay-1000650000');
  expect(socketPaths('a', { XDG_RUNTIME_DIR: '/run/user/7' })).toEqual([
    '/run/user/7/hearsay/a.sock',
    join(shared, 'a.sock'),
  ]);
  expect(socketPaths('../a', {})).toEqual([join(shared, '..%2Fa.sock')]);
  getuid.mockRestore();
});
