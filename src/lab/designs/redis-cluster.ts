import { REDIS_CLUSTER_DEFAULTS, redisClusterConfig } from '../../systems/redis-cluster/config.ts';
import { redisCluster } from '../../systems/redis-cluster/protocol.ts';
import { designAdapter, modelScenarios } from './adapter.ts';

export const redisClusterAdapter = designAdapter(redisCluster, {
  config: (name, seeds, tuning) => redisClusterConfig({ name, seeds, ...tuning['redis-cluster'] }),
  ownEntry: (protocol) => protocol.ownHeader,
  rounds: (protocol) => protocol.rounds,
});

export const redisClusterScenarios = modelScenarios(
  redisClusterAdapter,
  redisClusterConfig,
  REDIS_CLUSTER_DEFAULTS,
  {
    /** Argument: slots, such as `0-100`. */
    'take-slots': (protocol, env, slots = '') => protocol.takeSlots(env, slots),
  },
);
