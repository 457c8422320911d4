import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { joinForTest } from '../../test/live/join-for-test.ts';
import { temporaryFolder } from '../../test/support/temporary-folder.ts';
import { withCode } from '../../test/support/with-code.ts';
import { userSecret, userToken } from './user-credentials.ts';

const top = temporaryFolder();
const bind = '127.0.0.1:0';
const becomeAnotherUser = () => void vi.stubEnv('HEARSAY_HOME', fs.mkdtempSync(join(top, 'h')));
beforeEach(becomeAnotherUser);
afterEach(() => void vi.unstubAllEnvs());

test('only an insecure node joins members without a secret', async () => {
  const seeds = [(await joinForTest({ name: 'a', bind, insecure: true })).self.address];
  expect(fs.readdirSync(process.env['HEARSAY_HOME']!)).toEqual([]);
  const joining = joinForTest({ name: 'b', bind, seeds });
  await expect(joining).rejects.toThrow(withCode('WRONG_KEY', /`insecure`/));
  expect((await joinForTest({ name: 'b', bind, seeds, insecure: true })).members.size).toBe(2);
});

test.for([userSecret, userToken])('$name is private, and stays until it is deleted', (read) => {
  const first = read();
  expect(fs.statSync(first.file).mode & 0o077).toBe(0);
  expect(read()).toEqual(first);
  fs.rmSync(first.file);
  expect(read().text).not.toBe(first.text);
});

test.for([userSecret, userToken])('$name says what is wrong with its file', (read) => {
  const { file } = read();
  const expectRefusal = (text: RegExp) => expect(read).toThrow(withCode('FOLDER_UNUSABLE', text));
  fs.writeFileSync(file, '');
  expectRefusal(/is damaged: delete it/);
  fs.rmSync(file);
  fs.mkdirSync(file);
  expectRefusal(/EISDIR/);
  fs.chmodSync(join(file, '..'), 0o755);
  expectRefusal(/must have mode 700/);
  vi.stubEnv('HEARSAY_HOME', join(import.meta.filename, 'home'));
  expectRefusal(/set HEARSAY_HOME to a writable folder/);
});
