import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { joinForTest } from '../../test/live/join-for-test.ts';
import { temporaryFolder } from '../../test/support/temporary-folder.ts';
import { withCode } from '../../test/support/with-code.ts';

const top = temporaryFolder();
const bind = '127.0.0.1:0';
const becomeAnotherUser = () => void vi.stubEnv('HEARSAY_HOME', fs.mkdtempSync(join(top, 'h')));
beforeEach(becomeAnotherUser);
afterEach(() => void vi.unstubAllEnvs());

test('named nodes without a secret admit only the same user', async () => {
  const seeds = [(await joinForTest({ name: 'a', bind })).self.address];
  expect((await joinForTest({ name: 'b', bind, seeds })).members.size).toBe(2);
  becomeAnotherUser();
  for (const insecure of [false, true]) {
    const joining = joinForTest({ name: 'c', bind, seeds, insecure });
    await expect(joining).rejects.toThrow(withCode('WRONG_KEY'));
  }
});
