/** The cluster bus of Redis. */
import type { Book, Design } from '../../core/index.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import { redisClusterCodec } from './codec.ts';
import type { RedisClusterConfig } from './config.ts';
import type { RedisClusterEvent, RedisClusterMessage } from './messages.ts';
import { RedisClusterProtocol } from './protocol.ts';

export const redisCluster: Design<
  RedisClusterConfig,
  RedisClusterMessage,
  RedisClusterEvent,
  Book,
  RedisClusterProtocol
> = {
  name: 'redis-cluster',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: redisClusterCodec,
  create: (config, book, saved = []) => new RedisClusterProtocol(config, book, saved),
};
