/** Two ways in which hearsay saves traffic: it stays within a zone, and syncs less when quiet. */
import { choice, LOSS, sizes } from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';
import { hearsayAdapter } from '../designs/hearsay.ts';
import type { Experiment } from '../runner/experiment.ts';
import { convergedCluster, type ClusterSetting } from './converged-cluster.ts';

type ZonesSetting = ClusterSetting & { readonly zones: 'off' | 'on' };

type ZoneTraffic = ZonesSetting & {
  readonly seed: number;
  /** Sent by all nodes together, over the whole run. */
  readonly bytesBetweenZonesPerSecond: number;
  /** State comparisons that a node starts in the first minute after a write, and in the last. */
  readonly firstMinuteSyncs: number;
  readonly lastMinuteSyncs: number;
};

const MINUTES = 5;
const VALUE = { kind: 'bytes', bytes: new Uint8Array(100) } as const;

export const zones: Experiment<ZonesSetting, ZoneTraffic> = {
  parameters: {
    nodes: sizes(4, 1000, [40]),
    loss: LOSS,
    cpu: CPU,
    zones: choice('the option tuning.zones', ['off', 'on'], ['off', 'on']),
  },
  runs: 3,
  measures: { bytesBetweenZonesPerSecond: 0, firstMinuteSyncs: 1, lastMinuteSyncs: 1 },
  run: measureZones,
  cost: ({ nodes }) => ({ ms: nodes * (3 + 0.03 * nodes), bytes: 0 }),
};

function measureZones(setting: ZonesSetting & { readonly seed: number }): ZoneTraffic {
  const run = convergedCluster(hearsayAdapter, setting, (node) => ({
    hearsay: { zones: setting.zones === 'on', tags: { zone: zoneOf(node) } },
  }));
  let [bytesBetween, syncs] = [0, 0];
  run.observeMessages({
    handleSend(message, bytes, node, _to, receiver) {
      if (receiver >= 0 && zoneOf(node) !== zoneOf(receiver)) bytesBetween += bytes;
      if ((message as { type: string }).type === 'data-compare') syncs++;
    },
    handleReceipt() {},
  });
  for (const host of run.hosts) host.call((protocol) => void protocol.data); // Starts to sync.
  run.host(0).call(({ data }, env) => data.set(env, 'key', VALUE));
  const syncsByMinute = Array.from({ length: MINUTES }, () => {
    syncs = 0;
    run.run(60_000);
    return syncs / setting.nodes;
  });
  return {
    ...setting,
    bytesBetweenZonesPerSecond: bytesBetween / (60 * MINUTES),
    firstMinuteSyncs: syncsByMinute[0]!,
    lastMinuteSyncs: syncsByMinute.at(-1)!,
  };
}

function zoneOf(node: number): string {
  return node % 2 === 0 ? 'east' : 'west';
}
