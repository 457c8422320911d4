import { redisCluster, redisClusterConfig } from '../../../src/entries/designs/redis-cluster.ts';
import { testConformance } from './suite.ts';

testConformance({
  design: redisCluster,
  config: (name, seeds) => redisClusterConfig({ name, seeds }),
  leave: (protocol, env) => protocol.leave(env),
});
