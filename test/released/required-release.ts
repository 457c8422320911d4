import { beforeAll, beforeEach } from 'vitest';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import type { Release } from './build.ts';

/** Builds a release for the current file or suite. Without its commit, the tests are skipped. */
export function requireRelease(release: Release): void {
  const isPresent = release.isIn();
  beforeAll(() => void (isPresent && release.build()), BUILD_MS_MAX);
  beforeEach((context) => {
    skipWithout(context, `the commit ${release.commit}`, () => isPresent);
  });
}
