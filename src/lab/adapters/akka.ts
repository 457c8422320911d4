import type { Book } from '../../core/index.ts';
import { akka } from '../../systems/akka/index.ts';
import { akkaConfig, type AkkaConfig } from '../../systems/akka/config.ts';
import type { AkkaEvent, AkkaMessage } from '../../systems/akka/messages.ts';
import type { AkkaProtocol } from '../../systems/akka/protocol.ts';
import type { DesignAdapter } from './adapter.ts';

export const akkaAdapter: DesignAdapter<AkkaConfig, AkkaMessage, AkkaEvent, Book, AkkaProtocol> = {
  design: akka,
  config: (name, seeds, tuning) => akkaConfig({ name, seeds, ...tuning.akka }),

  introduce(hosts, known = hosts) {
    const members = known.map((host) => host.call((protocol) => protocol.ownMember));
    for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, members));
  },

  live: (protocol) => protocol.live,
  rounds: (protocol) => protocol.rounds,
};
