import { cassandra } from '../../systems/cassandra/index.ts';
import { CASSANDRA_DEFAULTS, cassandraConfig } from '../../systems/cassandra/config.ts';
import type { CassandraConfig } from '../../systems/cassandra/config.ts';
import { scenarioDesign } from '../../sim/run-scenario.ts';
import { cassandraAdapter } from '../adapters/cassandra.ts';
import { checkedConfig } from './checked-config.ts';
import { convergedStart } from './converged-start.ts';

export const cassandraScenarios = scenarioDesign(
  cassandra,
  (given) => cassandraConfig(checkedConfig<CassandraConfig>(given, CASSANDRA_DEFAULTS)),
  { leave: (protocol, env) => protocol.leave(env) },
  undefined,
  convergedStart(cassandraAdapter),
);
