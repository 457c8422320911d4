import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { signalGroup } from './process-group.ts';

const folder = temporaryFolder();

test('Windows asks taskkill to end the tree, and ends the command if that fails', async () => {
  const taskkill = join(folder, 'System32', 'taskkill.exe');
  fs.mkdirSync(join(folder, 'System32'));
  fs.writeFileSync(taskkill, '#!/bin/sh\necho "$@" >> "$0.log"; exit 1', { mode: 0o700 });
  vi.stubEnv('SystemRoot', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const child = spawn('sleep', ['300']);
  signalGroup(child, 'SIGINT', false);
  signalGroup(child, 'SIGTERM', false);
  expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
  expect(signalGroup(child, 'SIGKILL', false)).toBe(false);
  expect(fs.readFileSync(`${taskkill}.log`, 'utf8')).toBe(`/pid ${child.pid} /t /f\n`);
});
