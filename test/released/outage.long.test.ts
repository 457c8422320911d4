/** What scripts read from `status` and `member-batch` after an outage is as in the last release. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test, vi, type TestContext } from 'vitest';
import { FLEETS } from '../support/crowd/fleets.ts';
import { startCrowd } from '../support/crowd/start-crowd.ts';
import { Program } from '../support/program.ts';
import { keysOf } from './keys-of.ts';
import { releasedProgram } from './required-release.ts';

const now = new Program();
const released = releasedProgram();

/** Saves the events, and the variables of the batch that reports the outage. */
const HOOK = 'cat >> events; test "$HEARSAY_FAILURES" = 0 || { env > draft; mv draft variables; }';

async function outputsOf(program: Program, context: TestContext) {
  const path = (name: string): string => join(program.folder, name);
  const crowd = await startCrowd(context, 100, FLEETS['lost-zone']);
  const flags = [...crowd.agentFlags, '--on', `member-batch=${HOOK}`];
  const { socket } = await program.agent('ops', flags, { cwd: program.folder });
  await FLEETS['lost-zone'].play(crowd);
  await vi.waitUntil(() => existsSync(path('variables')), 30_000);
  const { stdout } = program.spawn(['status', '--json', '--socket', socket]);
  const status = JSON.parse(await text(stdout));
  const events = readFileSync(path('events'), 'utf8').split('\n');
  const failure = JSON.parse(events.find((line) => line.includes('"member-failed"'))!);
  const variables = readFileSync(path('variables'), 'utf8').match(/^HEARSAY_\w+/gm)!;
  return {
    verdict: status.verdict,
    keys: [...keysOf(status, 'status'), ...keysOf(failure, 'event'), ...variables],
  };
}

test('the verdict, JSON keys and hook variables remain', async (context) => {
  const [before, after] = await Promise.all([
    outputsOf(released, context),
    outputsOf(now, context),
  ]);
  expect([before.verdict, after.verdict]).toEqual(['failing', 'failing']);
  expect(before.keys).toContain('status.failed.common.key');
  // No page of its manual shows that constant.
  expect(before.keys.filter((key) => !after.keys.includes(key))).toEqual(['status.isComplete']);
});

test('`status` without an agent has the same exit code', () => {
  const args = ['status', '--socket', join(now.folder, 'missing.sock')];
  expect([released.run(args).code, now.run(args).code]).toEqual([3, 3]);
});
