/** The locks of release 0.2.0, with the methods that the lab of locks calls today. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { LockMembers } from '../../src/features/locks/env.ts';
import type { LockFeature } from '../../src/features/locks/protocol.ts';
import { RELEASE_WITH_LOCKS } from './build.ts';

/** Messages travel as objects, so one that this release does not know fails the run. */
export function oldLocks(): (members: LockMembers) => LockFeature {
  const path = join(RELEASE_WITH_LOCKS.build(), 'dist', 'features', 'locks', 'protocol.js');
  const Old = createRequire(import.meta.url)(path).LockFeature;
  class Adapted extends Old {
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

    handleMessage(env: { emit(event: object): void }, from: number, message: object) {
      const emit = (event: { type: string }) =>
        env.emit(event.type === 'lock-busy' ? { ...event, type: 'lock-refused' } : event);
      const get = (_: object, key: string) => {
        const value = key === 'emit' ? emit : Reflect.get(env, key);
        return typeof value === 'function' ? value.bind(env) : value;
      };
      super.handleMessage(new Proxy(env, { get }), from, message);
    }

    handleFailure() {}
  }
  return (members) => Reflect.construct(Adapted, [members]);
}
