/** Cancels, kept results and drains between this build and 0.7, which has none of them. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { drawSecret } from '../../src/entries/net.ts';
import { frozenCaller, NO_TIMEOUT_MS } from '../calls/stories.ts';
import { Team, type Build } from '../calls/team.ts';
import { certifier } from '../live/security/certifier.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { RELEASE_0_7 } from './build.ts';
import { requireRelease } from './required-release.ts';

const folder = temporaryFolder();
const certified = certifier({
  file(content) {
    const path = join(folder, randomUUID());
    writeFileSync(path, content, { mode: 0o600 });
    return path;
  },
});
/** Long enough for a call to arrive on a busy machine. */
const SHORT_TIMEOUT_MS = 3000;
/** A busy machine causes these, whatever the builds. */
const LOAD_EFFECTS = /the event loop was blocked|\[member-unsound\]/;
/** The frozen member is declared dead, and a relay drops the batches that it can't pass on. */
const FREEZE_EFFECTS = /\[member-failed\] member caller |^rejects relayedBatches /;

requireRelease(RELEASE_0_7);

describe.for([false, true])('identities: %s', { concurrent: true }, (hasIdentities) => {
  const secret = drawSecret();
  const run = (story: (team: Team) => Promise<void>) =>
    Team.run(story, (name) => ({ secret, ...(hasIdentities && certified(name)) }));

  async function startPair(team: Team, callerBuild: Build, workerBuild: Build) {
    const worker = await team.start(workerBuild, 'worker');
    const caller = await team.start(callerBuild, 'caller');
    await team.roundTrip(caller, worker);
    return { caller, worker };
  }

  test('a frozen 0.7 caller gets every result', ({ expect }) =>
    run(async (team) => {
      const { calls, ...outcome } = await frozenCaller(team, RELEASE_0_7, 'current');
      expect(outcome).toEqual({ results: calls, errorCodes: [], abortedHandlers: 0 });
      expect(await complaintsOf(team, FREEZE_EFFECTS)).toEqual([]);
    }));

  test('a 0.7 handler runs on after a cancel or a timeout', ({ expect }) =>
    run(async (team) => {
      const { caller, worker } = await startPair(team, 'current', RELEASE_0_7);
      const ids = ['cancelled', 'expired'];
      await caller.ask('call', 'worker', [
        { id: 'cancelled', timeoutMs: NO_TIMEOUT_MS, isCancellable: true },
        { id: 'expired', timeoutMs: SHORT_TIMEOUT_MS },
      ]);
      await team.untilEach('starts', ids);
      await caller.ask('cancel', 'cancelled');
      const failures = await team.untilEach('fails', ids);
      expect(failures.map(({ detail }) => detail.split(' ')[0])).toEqual([
        'ABORTED',
        'SEND_TIMEOUT',
      ]);
      await team.roundTrip(caller, worker); // Delivers the cancels.
      await worker.ask('release', ids);
      await team.untilEach('finishes', ids);
      await team.roundTrip(caller, worker); // Delivers the unwanted result.
      expect(await complaintsOf(team)).toEqual([]);
    }));

  test("a handler's signal aborts when a 0.7 caller times out or leaves", ({ expect }) =>
    run(async (team) => {
      const { caller } = await startPair(team, RELEASE_0_7, 'current');
      await caller.ask('call', 'worker', [
        { id: 'abandoned', timeoutMs: NO_TIMEOUT_MS },
        { id: 'expired', timeoutMs: SHORT_TIMEOUT_MS },
      ]);
      await team.untilEach('aborts', ['expired']);
      expect(team.lines('aborts')).toHaveLength(1);
      await team.stop(caller);
      const aborts = await team.untilEach('aborts', ['expired', 'abandoned']);
      expect(aborts.map(({ detail }) => detail)).toEqual([
        expect.stringMatching(/^ABORTED .*timed out/),
        expect.stringMatching(/^ABORTED .*has left/),
      ]);
      expect(await complaintsOf(team)).toEqual([]);
    }));

  test('a draining handler calls a 0.7 member, and answers its 0.7 caller', ({ expect }) =>
    run(async (team) => {
      const { caller, worker } = await startPair(team, RELEASE_0_7, 'current');
      await team.start(RELEASE_0_7, 'tool');
      const call = { timeoutMs: NO_TIMEOUT_MS, nextMember: 'tool' };
      await caller.ask('call', 'worker', [{ id: 'running', ...call }]);
      await team.untilEach('starts', ['running']);
      const stopped = team.stop(worker);
      await team.history.until('the drain', async () => (await worker.ask('phase')) === 'leaving');
      await caller.ask('call', 'worker', [{ id: 'refused', ...call }]);
      const [refusal] = await team.untilEach('fails', ['refused']);
      expect(refusal!.detail).toMatch(/^MEMBER_LEAVING /);
      await worker.ask('release', ['running']);
      await team.untilEach('answered', ['running']);
      await stopped;
      expect(await complaintsOf(team)).toEqual([]);
    }));
});

async function complaintsOf(team: Team, expected?: RegExp): Promise<string[]> {
  const all = await team.complaints();
  return all.filter((text) => !LOAD_EFFECTS.test(text) && !expected?.test(text));
}
