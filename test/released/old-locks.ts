/** The locks of the last release, for the lab of locks. */
import type { TestContext } from 'vitest';
import type { LockMembers } from '../../src/features/locks/contract/env.ts';
import type { LockFeature } from '../../src/features/locks/protocol.ts';
import { skipWithout } from '../support/required-tool.ts';
import { LAST_RELEASE } from './build.ts';

/** The lab passes objects, which lack this flag of our codec. */
const CODEC_FLAG = { coversMap: true };

export function skipWithoutOldLocks(context: TestContext): void {
  skipWithout(context, `the commit ${LAST_RELEASE.commit}`, () => LAST_RELEASE.isIn());
}

/** A message that the release doesn't know fails the run. */
export function oldLocks(): (members: LockMembers) => LockFeature {
  const { LockFeature: Old } = LAST_RELEASE.load('./dist/features/locks/protocol.js') as {
    LockFeature: typeof LockFeature;
  };
  class Adapted extends Old {
    override handleMessage(...[env, from, message]: Parameters<LockFeature['handleMessage']>) {
      super.handleMessage(env, from, { ...message, ...CODEC_FLAG });
    }
  }
  return (members) => new Adapted(members);
}
