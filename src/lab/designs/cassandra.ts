import { CASSANDRA_DEFAULTS, cassandraConfig } from '../../systems/cassandra/config.ts';
import { cassandra } from '../../systems/cassandra/protocol.ts';
import { designAdapter, modelScenarios } from './adapter.ts';

export const cassandraAdapter = designAdapter(cassandra, {
  config: (name, seeds, tuning) => cassandraConfig({ name, seeds, ...tuning.cassandra }),
  ownEntry: (protocol) => protocol.ownState,
  rounds: (protocol) => protocol.rounds,
});

export const cassandraScenarios = modelScenarios(
  cassandraAdapter,
  cassandraConfig,
  CASSANDRA_DEFAULTS,
);
