/** The locks of the last release, for the lab of locks. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import type { LockMembers } from '../../src/features/locks/contract/env.ts';
import type { LockFeature } from '../../src/features/locks/protocol.ts';
import { skipWithout } from '../support/required-tool.ts';
import { LAST_RELEASE } from './build.ts';

export function skipWithoutOldLocks(context: TestContext): void {
  skipWithout(context, `the commit ${LAST_RELEASE.commit}`, () => LAST_RELEASE.isIn());
}

/** A message that this release does not know fails the run. */
export function oldLocks(release = LAST_RELEASE): (members: LockMembers) => LockFeature {
  const path = join(release.build(), 'dist', 'features', 'locks', 'protocol.js');
  const Old = createRequire(import.meta.url)(path).LockFeature as typeof LockFeature;
  return (members) => new Old(members);
}
