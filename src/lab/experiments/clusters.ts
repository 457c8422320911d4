/** What a node sends and keeps if the same nodes form one cluster or several equal ones. */
import { mean } from '../basics/statistics.ts';
import { hearsayAdapter } from '../designs/hearsay.ts';
import { convergedCluster, type ClusterOptions, type ClusterSetting } from './converged-cluster.ts';
import type { Experiment } from '../runner/experiment.ts';
import { LOSS, sizes, whole } from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';

/** Means of all nodes. */
export type ClusterCost = {
  readonly clusters: number;
  readonly seed: number;
  /** Entries in the member list. */
  readonly members: number;
  readonly idleBytesPerSecond: number;
  /** While each node writes 100 bytes every ten seconds. */
  readonly writingBytesPerSecond: number;
  /** Memory of the state of all members, as `tuning.dataBytesMax` counts it. */
  readonly stateBytes: number;
};

export const clusters: Experiment<ClusterSetting & { readonly clusters: number }, ClusterCost> = {
  parameters: {
    nodes: sizes(2, 1000, [200]),
    loss: LOSS,
    cpu: CPU,
    clusters: whole('number of clusters to split the nodes into', [1, 500], [1, 2, 5, 20]),
  },
  runs: 1,
  measures: { writingBytesPerSecond: 0, idleBytesPerSecond: 0, stateBytes: 0, members: 0 },
  run: measureClusters,
  cost: ({ clusters, nodes }) => ({ ms: nodes * (1 + (0.06 * nodes) / clusters), bytes: 0 }),
  complete: (setting) => ({ ...setting, clusters: Math.min(setting.clusters, setting.nodes) }),
};

/** Simulates the largest of the clusters, because they do not talk to each other. */
export function measureClusters(
  options: ClusterOptions & { readonly clusters: number },
): ClusterCost {
  const { clusters, seed } = options;
  const nodes = Math.ceil(options.nodes / clusters);
  const run = convergedCluster(hearsayAdapter, { ...options, nodes });
  const bytesPerSecond = (key?: string): number => {
    const before = run.counters.bytes;
    for (const host of run.hosts) {
      if (key !== undefined) host.call(({ data }, env) => data.set(env, key, VALUE));
      run.run(SPAN_MS / nodes);
    }
    return Math.round((run.counters.bytes - before) / nodes / (SPAN_MS / 1000));
  };
  run.run(SPAN_MS);
  const idleBytesPerSecond = bytesPerSecond();
  bytesPerSecond('load'); // The first writes also open connections.
  const writingBytesPerSecond = bytesPerSecond('load');
  const held = run.hosts
    .flatMap(({ protocol }) => [...protocol.holdings()])
    .filter(({ what }) => what === 'bytes of state and map');
  return {
    clusters,
    seed,
    members: mean(run.hosts.map(({ protocol }) => protocol.live)),
    idleBytesPerSecond,
    writingBytesPerSecond,
    stateBytes: Math.round(mean(held.map(({ count }) => count))),
  };
}

const SPAN_MS = 10_000;
const VALUE = { kind: 'bytes', bytes: new Uint8Array(100) } as const;
