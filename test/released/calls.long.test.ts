/** Cancels, kept results and drains between this build and the last release. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { drawSecret } from '../../src/live/net/secret.ts';
import { frozenCaller, NO_TIMEOUT_MS } from '../calls/stories.ts';
import { CURRENT, Team } from '../calls/team.ts';
import { certifier } from '../live/security/certifier.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { LAST_RELEASE } from './build.ts';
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
/**
 * The frozen member is declared dead, and a relay drops the batches that it can't pass on. If a
 * busy machine stretches the freeze, it's also reported as blocked, and a stalled connection is
 * cut.
 */
const FREEZE_EFFECTS =
  /\[member-failed\] member caller |process caller .* not answer|^rejects (relayedBatches|cut) /;

const BUILDS = { old: () => LAST_RELEASE.build(), new: () => CURRENT };

requireRelease();

describe.for([
  { from: 'old', to: 'new', hasIdentities: false },
  { from: 'new', to: 'old', hasIdentities: false },
  { from: 'old', to: 'new', hasIdentities: true },
  { from: 'new', to: 'old', hasIdentities: true },
] as const)('from $from to $to, identities: $hasIdentities', ({ from, to, hasIdentities }) => {
  const secret = drawSecret();
  const run = (story: (team: Team) => Promise<void>) =>
    Team.run(story, (name) => ({ secret, ...(hasIdentities && certified(name)) }));

  async function startPair(team: Team) {
    const worker = await team.start(BUILDS[to](), 'worker');
    const caller = await team.start(BUILDS[from](), 'caller');
    await team.roundTrip(caller, worker);
    return { caller, worker };
  }

  test.concurrent('a frozen caller gets every result', ({ expect }) =>
    run(async (team) => {
      const { calls, ...outcome } = await frozenCaller(team, BUILDS[from](), BUILDS[to]());
      expect(outcome).toEqual({ results: calls, errorCodes: [], abortedHandlers: 0 });
      const complaints = await complaintsOf(team, FREEZE_EFFECTS);
      expect(complaints, complaints.join('\n')).toEqual([]);
    }));

  test.concurrent("a handler's signal aborts when its caller cancels, times out or leaves", ({
    expect,
  }) =>
    run(async (team) => {
      const { caller } = await startPair(team);
      await caller.ask('call', 'worker', [
        { id: 'abandoned', timeoutMs: NO_TIMEOUT_MS },
        { id: 'cancelled', timeoutMs: NO_TIMEOUT_MS, isCancellable: true },
        { id: 'expired', timeoutMs: SHORT_TIMEOUT_MS },
      ]);
      await team.untilEach('starts', ['abandoned', 'cancelled', 'expired']);
      await caller.ask('cancel', 'cancelled');
      const failures = await team.untilEach('fails', ['cancelled', 'expired']);
      expect(failures.map(({ detail }) => detail.split(' ')[0])).toEqual([
        'ABORTED',
        'SEND_TIMEOUT',
      ]);
      await team.untilEach('aborts', ['cancelled', 'expired']);
      expect(team.lines('aborts')).toHaveLength(2);
      await team.stop(caller);
      const aborts = await team.untilEach('aborts', ['expired', 'abandoned']);
      expect(aborts.map(({ detail }) => detail)).toEqual([
        expect.stringMatching(/^ABORTED .*timed out/),
        expect.stringMatching(/^ABORTED .*has left/),
      ]);
      expect(await complaintsOf(team)).toEqual([]);
    }));

  test.concurrent('a draining handler calls the other version, and answers its caller', ({
    expect,
  }) =>
    run(async (team) => {
      const { caller, worker } = await startPair(team);
      await team.start(BUILDS[from](), 'tool');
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
