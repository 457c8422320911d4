/**
 * Writes the value before again if the large value of a key is lost, because its writer failed
 * before another member had fetched it. Otherwise new and restarted members would have no value.
 *
 * Only the owner does that for state. The state of a failed member ends with its tombstone.
 */
import type { Value } from '../entries/value.ts';
import { coverageMark } from '../../../core/index.ts';
import type { StateEnv } from '../wire/env.ts';
import { referenceOf } from '../large-values/available-values.ts';
import type { StateReplica } from './state-replica.ts';
import { UNREFERENCED_MS } from '../large-values/large-values.ts';

export function replaceLostValues(env: StateEnv, replica: StateReplica): void {
  const { fetcher } = replica.visible.largeValues;
  const isOwnLost = env.now - replica.restoredMs >= OWN_LOST_MS;
  for (const { entry, visible } of replica.visible.pendingRows()) {
    const { key } = entry;
    const before: Value | undefined = visible?.value;
    if (entry.type === 'state') {
      if (entry.owner !== replica.ownNodeId || !isOwnLost) continue;
      coverageMark('own-value-lost');
      replica.writeState(env, key, replica.stateHasRoom(key, before) ? before : undefined);
    } else if (before !== undefined && fetcher.isLost(env, referenceOf(entry)!)) {
      if (!replica.mapHasRoom(key, before)) continue;
      coverageMark('map-value-lost');
      replica.writeMap(env, key, before);
    }
  }
}

/** An own value is lost when the other members have dropped their unreferenced copies. */
const OWN_LOST_MS = UNREFERENCED_MS;
