import type { Cluster } from './cluster.ts';
import type { TroubleCause } from './trouble-causes.ts';

/** Response body of the health routes. It omits details, because these routes need no token. */
export function healthOf({ phase, troubles }: Cluster): {
  readonly phase: Cluster['phase'];
  readonly troubles?: readonly TroubleCause[];
} {
  return troubles.length === 0
    ? { phase }
    : { phase, troubles: troubles.map(({ cause }) => cause) };
}
