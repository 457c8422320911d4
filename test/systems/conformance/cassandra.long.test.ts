import { cassandra, cassandraConfig } from '../../../src/entries/designs/cassandra.ts';
import { testConformance } from './suite.ts';

testConformance({
  design: cassandra,
  config: (name, seeds) => cassandraConfig({ name, seeds, ringDelayMs: 5000 }),
  leave: (protocol, env) => protocol.leave(env),
});
