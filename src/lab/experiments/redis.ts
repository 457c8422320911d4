/** Redis Cluster with a replica for each master: a slot moves, and then a master loses power. */
import { keySlot } from '../../systems/redis-cluster/slots.ts';
import { milliseconds } from '../basics/statistics.ts';
import { redisClusterAdapter } from '../designs/redis-cluster.ts';
import { redisRole } from '../designs/redis-role.ts';
import { convergedCluster, type ClusterOptions, type ClusterSetting } from './converged-cluster.ts';
import type { Experiment } from '../runner/experiment.ts';
import { LOSS, refuse, sizes, time, whole } from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';
import { REDIS_CLUSTER_DEFAULTS } from '../../systems/redis-cluster/config.ts';

export const REDIS_STEPS = [
  'slotKnownMs',
  'suspectedMs',
  'failedMs',
  'promotedMs',
  'replicaKnownMs',
] as const;

/** Times since the move or the power failure; null if the step did not happen. */
export type RedisTimes = { seed: number } & Record<(typeof REDIS_STEPS)[number], number | null>;

type Outage = {
  readonly failedMasters?: number;
};

export const redis: Experiment<ClusterSetting & Outage & { readonly timeout: number }, RedisTimes> =
  {
    parameters: {
      nodes: sizes(6, 200, [6]),
      loss: LOSS,
      cpu: CPU,
      timeout: time('cluster-node-timeout', [REDIS_CLUSTER_DEFAULTS.nodeTimeoutMs]),
      failedMasters: whole('masters that lose power together (default: 1)', [1, 100]),
    },
    runs: 21,
    measures: Object.fromEntries(REDIS_STEPS.map((step) => [step, 0])),
    run: (setting) => measureRedis({ ...setting, timeoutMs: setting.timeout }),
    cost: ({ nodes }) => ({ ms: 50 + 0.5 * nodes ** 2, bytes: 0 }),
    ending({ replicaKnownMs, slotKnownMs }, { timeout }) {
      const times = [slotKnownMs, replicaKnownMs];
      const [first, second] = times.map((ms) => ms ?? waitMs(timeout));
      return { observedMs: milliseconds(first! + second!), finished: !times.includes(null) };
    },
    complete(setting) {
      const { failedMasters = 1, nodes, timeout } = setting;
      if (timeout < 500 || timeout > 120_000)
        refuse('timeout: expected a duration from 500ms to 2min');
      if (2 * failedMasters > nodes)
        refuse(`failedMasters: ${nodes} nodes have only ${nodes >> 1} masters`);
      return setting;
    },
  };

export function measureRedis(
  options: ClusterOptions & Outage & { readonly timeoutMs: number },
): RedisTimes {
  const { failedMasters = 1, nodes, seed, timeoutMs: nodeTimeoutMs } = options;
  const run = convergedCluster(redisClusterAdapter, options, (node) => ({
    'redis-cluster': { nodeTimeoutMs, ...redisRole(node, nodes) },
  }));
  // Multiples of the golden ratio spread the faults of all seeds evenly between two pings.
  const settleMs = nodeTimeoutMs * (1 + ((seed * 0.618_034) % 1));
  let fromMs = 0;
  const firstMs = new Map<string, number>();
  const begin = (): void => {
    run.run(settleMs);
    fromMs = run.elapsedMs;
    firstMs.clear();
  };
  run.on((_, event) => {
    if ('member' in event && event.member.name !== 'n0') return;
    const { type } = event;
    if (!firstMs.has(type)) firstMs.set(type, milliseconds(run.elapsedMs - fromMs));
  });
  const untilAllName = (isWanted: (owner: string | undefined) => boolean): number | null => {
    const agree = (): boolean =>
      run.hosts.every((host) => !host.isUp || isWanted(host.protocol.nodeForKey(KEY)));
    return run.runUntil(agree, waitMs(nodeTimeoutMs)) ? milliseconds(run.elapsedMs - fromMs) : null;
  };

  begin();
  run.host(0).call((protocol, env) => protocol.takeSlots(env, String(keySlot(KEY))));
  const slotKnownMs = untilAllName((owner) => owner === 'n0');
  begin();
  for (let i = 0; i < failedMasters; i++) run.apply({ type: 'power-off', node: `n${i}` });
  const replicaKnownMs = untilAllName((owner) => owner !== undefined && owner !== 'n0');
  return {
    seed,
    slotKnownMs,
    suspectedMs: firstMs.get('member-suspected') ?? null,
    failedMs: firstMs.get('member-failed') ?? null,
    promotedMs: firstMs.get('promoted') ?? null,
    replicaKnownMs,
  };
}

/** Time limit for each of the two steps. It allows for several failed elections. */
function waitMs(nodeTimeoutMs: number): number {
  return 10 * nodeTimeoutMs + 10_000;
}

/** Its slot is 12,182, so the first master does not begin with it. */
const KEY = 'foo';
