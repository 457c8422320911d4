import type { Env } from '../core/index.ts';
import type { CommonEvent } from './member-event.ts';

/** Ends a node that has left the cluster. */
export function stopAfterLeaving(env: Pick<Env<never, CommonEvent>, 'emit' | 'stop'>): void {
  env.emit({ type: 'departed' });
  env.stop('left');
}
