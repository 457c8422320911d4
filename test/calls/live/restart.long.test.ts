/**
 * A rolling restart of real workers. It runs alone, because a caller that gets no CPU time for a
 * whole leave can't tell whether its next call has run.
 */
import { describe, test } from 'vitest';
import { RELEASE_0_7 } from '../../released/build.ts';
import { requireRelease } from '../../released/required-release.ts';
import { NO_VIOLATIONS } from '../check-requests.ts';
import { rollingRestart } from '../stories.ts';
import { Team } from '../team.ts';

describe('a rolling restart', { timeout: 300_000 }, () => {
  test('fails no request, and loses nothing that a handler does', async ({ expect }) => {
    const { errors, violations } = await Team.run((team) => rollingRestart(team, 'current'));
    expect(errors).toEqual([]);
    expect(violations).toEqual(NO_VIOLATIONS);
  });

  describe('of 0.7', () => {
    requireRelease(RELEASE_0_7);

    test('fails the same check', async ({ expect }) => {
      const { violations } = await Team.run((team) => rollingRestart(team, RELEASE_0_7));
      for (const rule of ['failed', 'result', 'event', 'write', 'lock'] as const)
        expect(violations[rule].length).toBeGreaterThan(0);
    });
  });
});
