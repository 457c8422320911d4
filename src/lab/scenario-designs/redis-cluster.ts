import { redisCluster } from '../../systems/redis-cluster/index.ts';
import { REDIS_CLUSTER_DEFAULTS, redisClusterConfig } from '../../systems/redis-cluster/config.ts';
import type { RedisClusterConfig } from '../../systems/redis-cluster/config.ts';
import { scenarioDesign } from '../../sim/run-scenario.ts';
import { redisClusterAdapter } from '../adapters/redis-cluster.ts';
import { checkedConfig } from './checked-config.ts';
import { convergedStart } from './converged-start.ts';

export const redisClusterScenarios = scenarioDesign(
  redisCluster,
  (given) => redisClusterConfig(checkedConfig<RedisClusterConfig>(given, REDIS_CLUSTER_DEFAULTS)),
  {
    leave: (protocol, env) => protocol.leave(env),
    /** Argument: slots, such as `0-100`. */
    'take-slots': (protocol, env, slots = '') => protocol.takeSlots(env, slots),
  },
  undefined,
  convergedStart(redisClusterAdapter),
);
