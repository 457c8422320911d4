export { redisClusterCodec } from '../../systems/redis-cluster/codec.ts';
export { REDIS_CLUSTER_DEFAULTS, redisClusterConfig } from '../../systems/redis-cluster/config.ts';
export type { RedisClusterConfig } from '../../systems/redis-cluster/config.ts';
export type {
  ClusterHeader,
  GossipEntry,
  NodeStatus,
  RedisClusterMessage,
  RedisClusterEvent,
} from '../../systems/redis-cluster/messages.ts';
export { RedisClusterProtocol } from '../../systems/redis-cluster/protocol.ts';
export type { RedisClusterEnv } from '../../systems/redis-cluster/protocol.ts';
export {
  SLOTS,
  NO_SLOTS,
  keySlot,
  parseSlots,
  slotsOf,
  equalSlots,
  coveredShare,
} from '../../systems/redis-cluster/slots.ts';
export type { SlotSet } from '../../systems/redis-cluster/slots.ts';
export { redisCluster } from '../../systems/redis-cluster/protocol.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
