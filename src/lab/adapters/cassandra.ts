import type { Book } from '../../core/index.ts';
import { cassandra } from '../../systems/cassandra/index.ts';
import { cassandraConfig, type CassandraConfig } from '../../systems/cassandra/config.ts';
import type { CassandraEvent, CassandraMessage } from '../../systems/cassandra/messages.ts';
import type { CassandraProtocol } from '../../systems/cassandra/protocol.ts';
import type { DesignAdapter } from './adapter.ts';

export const cassandraAdapter: DesignAdapter<
  CassandraConfig,
  CassandraMessage,
  CassandraEvent,
  Book,
  CassandraProtocol
> = {
  design: cassandra,
  config: (name, seeds, tuning) => cassandraConfig({ name, seeds, ...tuning.cassandra }),

  introduce(hosts, known = hosts) {
    const states = known.map((host) => host.call((protocol) => protocol.ownState));
    for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, states));
  },

  live: (protocol) => protocol.live,
  rounds: (protocol) => protocol.rounds,
};
