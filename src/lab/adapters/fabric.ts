import type { Book } from '../../core/index.ts';
import { fabric } from '../../systems/fabric/index.ts';
import { fabricConfig, type FabricConfig } from '../../systems/fabric/config.ts';
import type { FabricEvent, FabricMessage } from '../../systems/fabric/messages.ts';
import type { FabricProtocol } from '../../systems/fabric/protocol.ts';
import type { DesignAdapter } from './adapter.ts';

export const fabricAdapter: DesignAdapter<
  FabricConfig,
  FabricMessage,
  FabricEvent,
  Book,
  FabricProtocol
> = {
  design: fabric,
  config: (name, seeds, tuning) => fabricConfig({ name, seeds, ...tuning.fabric }),

  introduce(hosts, known = hosts) {
    const messages = known.map((host) => host.call((protocol) => protocol.ownMessage));
    for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, messages));
  },

  live: (protocol) => protocol.live,
  rounds: (protocol) => protocol.rounds,
};
