import type { Book } from '../../core/index.ts';
import { redisCluster } from '../../systems/redis-cluster/index.ts';
import { redisClusterConfig, type RedisClusterConfig } from '../../systems/redis-cluster/config.ts';
import type {
  RedisClusterEvent,
  RedisClusterMessage,
} from '../../systems/redis-cluster/messages.ts';
import type { RedisClusterProtocol } from '../../systems/redis-cluster/protocol.ts';
import type { DesignAdapter } from './adapter.ts';

export const redisClusterAdapter: DesignAdapter<
  RedisClusterConfig,
  RedisClusterMessage,
  RedisClusterEvent,
  Book,
  RedisClusterProtocol
> = {
  design: redisCluster,
  config: (name, seeds, tuning) => redisClusterConfig({ name, seeds, ...tuning['redis-cluster'] }),

  introduce(hosts, known = hosts) {
    const headers = known.map((host) => host.call((protocol) => protocol.ownHeader));
    for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, headers));
  },

  live: (protocol) => protocol.live,
  rounds: (protocol) => protocol.rounds,
};
