/** Hyperledger Fabric: which peers get a block by push, and which have to pull it? */
import type { FabricMessage } from '../../systems/fabric/messages.ts';
import { median, milliseconds, sorted } from '../basics/statistics.ts';
import { fabricAdapter } from '../designs/fabric.ts';
import { convergedCluster, type ClusterOptions, type ClusterSetting } from './converged-cluster.ts';
import type { Experiment } from '../runner/experiment.ts';
import { fanouts, LOSS, sizes } from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';

export type BlockArrival = {
  readonly fanout: number;
  readonly seed: number;
  readonly peer: string;
  /** Null if the block did not arrive within two minutes. */
  by: 'push' | 'pull' | null;
  delayMs: number | null;
};

export const fabric: Experiment<ClusterSetting & { readonly fanout: number }, BlockArrival[]> = {
  parameters: { nodes: sizes(2, 300, [50]), loss: LOSS, cpu: CPU, fanout: fanouts(16, [2, 3, 5]) },
  runs: 11,
  measures: { push: 1, pushMs: 0, pull: 1, pullMs: 0, missed: 1 },
  run: spreadBlock,
  cost: ({ nodes }) => ({ ms: 0.0004 * nodes ** 3, bytes: 0 }),
  ending: (all) => ({
    observedMs: Math.max(...all.map(({ delayMs }) => delayMs ?? WAIT_MS)),
    finished: all.every(({ by }) => by !== null),
  }),
  samples(all) {
    const sample: Record<string, number> = { push: 0, pull: 0, missed: 0 };
    for (const [way, same] of Map.groupBy(all, ({ by }) => by ?? 'missed')) {
      sample[way] = (100 * same.length) / all.length;
      // A single arrival is chance: a pull can come just before the push.
      if (same.length > 1)
        sample[`${way}Ms`] = median(sorted(same.flatMap(({ delayMs }) => delayMs ?? [])));
    }
    return [sample];
  },
};

/** Gives a block to the first peer, and returns its arrival at each other peer. */
export function spreadBlock(options: ClusterOptions & { readonly fanout: number }): BlockArrival[] {
  const { fanout, seed } = options;
  const run = convergedCluster(fabricAdapter, options, () => ({ fabric: { fanout } }));
  const arrivals = run.hosts
    .slice(1)
    .map(({ name }): BlockArrival => ({ fanout, seed, peer: name, by: null, delayMs: null }));
  let handled: FabricMessage | undefined;
  run.observeMessages({
    handleSend() {},
    handleReceipt: (_node, _sender, message) => void (handled = message as FabricMessage),
  });
  run.run(WARM_UP_MS);
  let missing = arrivals.length;
  run.on(({ index }, { type }) => {
    const arrival = arrivals[index - 1];
    if (type !== 'block-added' || arrival === undefined) return;
    arrival.by = handled?.type === 'push' ? 'push' : 'pull';
    arrival.delayMs = milliseconds(run.elapsedMs - WARM_UP_MS);
    missing--;
  });
  run.host(0).call((protocol, env) => protocol.publish(env, 'block'));
  run.runUntil(() => missing === 0, WAIT_MS);
  return arrivals;
}

/** One interval of alive messages, which open the connections. */
const WARM_UP_MS = 5000;
/** Enough for thirty pulls. */
const WAIT_MS = 120_000;
