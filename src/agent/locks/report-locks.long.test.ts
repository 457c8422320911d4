import { expect, test } from 'vitest';
import { SILENT } from '../../core/logger.ts';
import { joinCluster } from '../../entries/hearsay.ts';
import { memoryReferee } from '../../entries/testing.ts';
import { reportLocks } from './report-locks.ts';

test('a node without the referee reports why it fails for the others', async (context) => {
  const working = memoryReferee();
  let isDown = false;
  const fail = async () => Promise.reject(new Error('the database is down'));
  const referee: typeof working = {
    read: async (request) => (isDown ? fail() : working.read(request)),
    replace: async (...args) => (isDown ? fail() : working.replace(...args)),
  };
  const options = { bind: '127.0.0.1:0', logger: SILENT, leaveTimeoutMs: 0 };
  const app = await joinCluster({ ...options, name: 'app', referee });
  const visitor = await joinCluster({ ...options, name: 'visitor', seeds: [app.self.address] });
  context.onTestFinished(async () => void (await Promise.all([app.leave(), visitor.leave()])));
  isDown = true;
  app.lock('a', () => {}).catch(() => {});
  await expect.poll(() => app.lockStatus.why, { timeout: 20_000 }).toContain('database is down');
  expect(await reportLocks(visitor)).toMatchObject({
    state: 'blocked',
    why: expect.stringMatching(/^app .*database is down/),
    blockers: [],
  });
});
