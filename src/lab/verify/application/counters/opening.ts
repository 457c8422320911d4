import type { Io } from '../../../../cluster/io.ts';
import type { WorldRun } from '../world-run.ts';
import { codeOf, type Counter } from './counter.ts';
import { SETTING, type WriteChecker } from './write-checker.ts';

/** Probes a member until its map is synced. It must not be ready while it can't read. */
export async function watchOpening(
  { checker, run }: { readonly checker: WriteChecker; readonly run: WorldRun },
  io: Io,
  self: Counter,
): Promise<void> {
  const cluster = self.cluster!;
  const probe = async (): Promise<void> => {
    for (await io.sleep(1); self.syncedMs === Infinity && self.stays; await io.sleep(PROBE_MS)) {
      try {
        cluster.map.has(SETTING);
      } catch (error) {
        if (codeOf(error) !== 'MAP_UNAVAILABLE') throw error;
        const text = 'isReady is true, although the map is not synced and a read has thrown';
        if (cluster.isReady) return run.report('ready-without-map', self, text);
        run.mark('not ready without a map');
      }
    }
  };
  const open = async (): Promise<void> => {
    await cluster.synced;
    if (!self.stays) return;
    self.syncedMs = run.now();
    checker.checkOpening(self);
  };
  await Promise.all([probe(), open()]);
}

const PROBE_MS = 500;
