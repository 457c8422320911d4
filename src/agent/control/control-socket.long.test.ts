import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import type { Server } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { SILENT } from '../../core/logger.ts';
import { isListening } from '../../live/disk/local-socket.ts';
import { ControlSocket } from './control-socket.ts';

const folder = temporaryFolder();
const servers: Server[] = [];

afterEach(async () => {
  await Promise.all(
    servers.splice(0).map(async (one) => new Promise((resolve) => one.close(resolve))),
  );
});

test('an agent creates a deleted socket again, in another folder if necessary', async () => {
  const folders = ['first', 'second'].map((name) => mkdtempSync(join(folder, name)));
  const paths = folders.map((path) => join(path, 'a.sock'));
  const socket = await ControlSocket.open({ server: createHttpServer(), paths, logger: SILENT });
  expect(socket.path).toBe(paths[0]);
  rmSync(paths[0]!);
  await expect.poll(async () => isListening(paths[0]!), { timeout: 60_000 }).toBe(true);
  rmSync(folders[0]!, { recursive: true });
  await expect.poll(async () => isListening(paths[1]!), { timeout: 60_000 }).toBe(true);
  expect(socket.path).toBe(paths[1]);
  await socket.close();
  expect(existsSync(paths[1]!)).toBe(false);
});
