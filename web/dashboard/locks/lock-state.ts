import type { LockReport } from '../../../src/agent/client/messages.ts';
import { seesNobody } from '../agent/live-cluster.ts';

/** A guest that is alone reports on itself, which says nothing about the application's locks. */
export function lockState({ locks, state }: LockReport): LockReport['state'] | 'deserted' {
  return seesNobody.value && !locks?.length ? 'deserted' : state;
}
