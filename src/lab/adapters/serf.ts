import type { Book } from '../../core/index.ts';
import { serf } from '../../systems/serf/index.ts';
import { serfConfig, type SerfConfig } from '../../systems/serf/config.ts';
import type { SerfEvent, SerfMessage } from '../../systems/serf/messages.ts';
import type { SerfProtocol } from '../../systems/serf/protocol.ts';
import type { DesignAdapter } from './adapter.ts';

export const serfAdapter: DesignAdapter<SerfConfig, SerfMessage, SerfEvent, Book, SerfProtocol> = {
  design: serf,

  config(name, seeds, { fanout, serf: given = {} }) {
    return serfConfig({ name, seeds, ...(fanout && { gossipNodes: fanout }), ...given });
  },

  introduce(hosts, known = hosts) {
    const members = known.map((host) => host.call((protocol) => protocol.ownMember));
    for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, members));
  },

  live: (protocol) => protocol.live,
  rounds: (protocol) => protocol.rounds,
};
