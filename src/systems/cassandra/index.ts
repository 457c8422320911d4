/** The gossip of Apache Cassandra. */
import type { Book, Design } from '../../core/index.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import { cassandraCodec } from './codec.ts';
import type { CassandraConfig } from './config.ts';
import type { CassandraEvent, CassandraMessage } from './messages.ts';
import { CassandraProtocol } from './protocol.ts';

export const cassandra: Design<
  CassandraConfig,
  CassandraMessage,
  CassandraEvent,
  Book,
  CassandraProtocol
> = {
  name: 'cassandra',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: cassandraCodec,
  create: (config, book, saved = []) => new CassandraProtocol(config, book, saved),
};
