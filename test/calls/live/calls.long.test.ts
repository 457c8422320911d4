/** Calls between real processes. Release 0.7 shows that each story can expose its fault. */
import { describe, test } from 'vitest';
import { RELEASE_0_7 } from '../../released/build.ts';
import { requireRelease } from '../../released/required-release.ts';
import { cancels, frozenCaller, frozenWorker } from '../stories.ts';
import { Team } from '../team.ts';

test("a cancel aborts the handler's signal", async ({ expect }) => {
  const { calls, delaysMs, errorCodes } = await Team.run((team) => cancels(team, 'current', 3));
  expect(errorCodes).toEqual(Array(calls).fill('ABORTED'));
  expect(delaysMs).toHaveLength(calls);
});

describe.concurrent('after a freeze', () => {
  test('a caller that was declared dead gets every result', async ({ expect }) => {
    const { calls, ...outcome } = await Team.run((team) => frozenCaller(team, 'current'));
    expect(outcome).toEqual({ results: calls, errorCodes: [], abortedHandlers: 0 });
  });

  test.for([0, 20])(
    'a worker starts no rejected call, with %i large ones',
    async (backlog, { expect }) => {
      const { errorCodes, lateStarts } = await Team.run((team) =>
        frozenWorker(team, 'current', backlog),
      );
      expect(new Set(errorCodes)).toEqual(new Set(['SEND_TIMEOUT', 'MEMBER_UNREACHABLE']));
      expect(lateStarts).toBe(0);
    },
  );

  describe('with 0.7', () => {
    requireRelease(RELEASE_0_7);

    test('the caller loses results', async ({ expect }) => {
      const { calls, results } = await Team.run((team) => frozenCaller(team, RELEASE_0_7));
      expect(results).toBeLessThan(calls);
    });

    test('the worker starts rejected calls', async ({ expect }) => {
      const { lateStarts } = await Team.run((team) => frozenWorker(team, RELEASE_0_7, 20));
      expect(lateStarts).toBeGreaterThan(0);
    });
  });
});
