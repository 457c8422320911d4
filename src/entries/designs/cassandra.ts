export { cassandraCodec } from '../../systems/cassandra/codec.ts';
export { CASSANDRA_DEFAULTS, cassandraConfig } from '../../systems/cassandra/config.ts';
export type { CassandraConfig } from '../../systems/cassandra/config.ts';
export { VERSION_MAX, versionOf, digestOf, updateAfter } from '../../systems/cassandra/messages.ts';
export type {
  EndpointState,
  EndpointDetails,
  EndpointStatus,
  Digest,
  StateUpdate,
  CassandraMessage,
  CassandraEvent,
} from '../../systems/cassandra/messages.ts';
export { type CassandraEnv, CassandraProtocol } from '../../systems/cassandra/protocol.ts';
export { cassandra } from '../../systems/cassandra/protocol.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
