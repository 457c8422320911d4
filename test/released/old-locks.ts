/** The locks of release 0.2.0, with the methods that the lab of locks calls today. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import type { LockMembers } from '../../src/features/locks/env.ts';
import type { LockFeature } from '../../src/features/locks/protocol.ts';
import { skipWithout } from '../support/required-tool.ts';
import { RELEASE_WITH_LOCKS } from './build.ts';

interface OldEnv {
  readonly now: number;
  emit(event: { type: string }): void;
}

export function skipWithoutOldLocks(context: TestContext): void {
  skipWithout(context, `the commit ${RELEASE_WITH_LOCKS.commit}`, () => RELEASE_WITH_LOCKS.isIn());
}

/** A message that this release does not know fails the run. */
export function oldLocks(checkout?: string): (members: LockMembers) => LockFeature {
  const path = join(RELEASE_WITH_LOCKS.build(checkout), 'dist', 'features', 'locks', 'protocol.js');
  const Old = createRequire(import.meta.url)(path).LockFeature;
  class Adapted extends Old {
    constructor(members: LockMembers) {
      super(members);
      const applyGrant = this['calls'].applyGrant.bind(this['calls']);
      this['calls'].applyGrant = (env: OldEnv, ...rest: unknown[]) => {
        const emit: OldEnv['emit'] = (event) =>
          env.emit(event.type === 'lock-busy' ? { ...event, type: 'lock-refused' } : event);
        applyGrant({ now: env.now, emit }, ...rest);
      };
    }

    start(env: object, { list }: { list: object }) {
      super.start(env, list);
    }

    acquire(env: object, { names, ...request }: { names: string[] }) {
      super.acquire(env, { ...request, name: names[0] });
    }

    release(env: object, id: number) {
      super.release(env, id);
      super.withdraw(env, id);
    }

    handleFailure() {}
  }
  return (members) => new Adapted(members) as unknown as LockFeature;
}
