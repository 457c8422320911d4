import { beforeAll, beforeEach } from 'vitest';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { Program } from '../support/program.ts';
import { skipWithout } from '../support/required-tool.ts';
import { LAST_RELEASE } from './build.ts';

/** Builds the last release for the current file or suite. Without its commit, tests are skipped. */
export function requireRelease(): void {
  const isPresent = LAST_RELEASE.isIn();
  beforeAll(() => void (isPresent && LAST_RELEASE.build()), BUILD_MS_MAX);
  beforeEach((context) => {
    skipWithout(context, `the commit ${LAST_RELEASE.commit}`, () => isPresent);
  });
}

/** Like `requireRelease`, and returns the release's program. */
export function releasedProgram(): Program {
  requireRelease();
  return new Program(() => (LAST_RELEASE.isIn() ? LAST_RELEASE.program() : ''));
}
