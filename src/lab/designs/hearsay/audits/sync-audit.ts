/** Checks that a node which reports `synced` has the keys that were written for newcomers. */
import type { HearsayEvent } from '../../../../cluster/protocol/features.ts';
import type { Checker } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulation } from '../hearsay-simulation.ts';
import { ViolationBuffer } from './violation-buffer.ts';

export function auditSyncs(simulation: HearsaySimulation): Checker {
  const violations = new ViolationBuffer();
  /** Time of the first write of each key. */
  const written = new Map<string, number>();
  /** Time at which each newcomer joined, until it is synced. */
  const waiting = new Map<string, number>();
  simulation.on(({ name, protocol }, emitted) => {
    const [event, now] = [emitted as HearsayEvent, simulation.elapsedMs];
    if (event.type === 'map-changed' && event.key.startsWith(SETTINGS_PREFIX)) {
      if (!written.has(event.key)) written.set(event.key, now);
    } else if (event.type === 'joined' && protocol.progress.isSyncing) {
      waiting.set(name, now);
    } else if (event.type === 'synced' && waiting.has(name)) {
      const due = [...written].filter(([, atMs]) => waiting.get(name)! - atMs >= SPREAD_MS);
      const { length } = due.filter(([key]) => protocol.data.mapGet(key) === undefined);
      const text = `it reported synced but is missing ${length} of ${due.length} keys`;
      if (length > 0) violations.add({ node: name }, text);
      waiting.delete(name);
    }
  });
  return {
    name: 'first-sync',
    observe({ elapsedMs, quietSinceMs }, report) {
      violations.flush(report);
      for (const { isUp, name } of waiting.size > 0 ? simulation.hosts : []) {
        const sinceMs = Math.max(waiting.get(name) ?? Infinity, quietSinceMs ?? Infinity);
        if (isUp && elapsedMs - sinceMs > BOUND_MS)
          report(name, 'it joined but never finished syncing');
      }
    },
  };
}

/** Keys that no scenario deletes. */
export const SETTINGS_PREFIX = 'setting/';
/** Time in which a write reaches all members, if the network only loses some packets. */
export const SPREAD_MS = 30_000;
/** Default timeout of a join. */
const BOUND_MS = 10_000;
