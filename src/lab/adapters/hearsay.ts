import { hearsay } from '../../cluster/protocol/index.ts';
import { hearsayConfig, PRESETS, type HearsayConfig } from '../../membership/config.ts';
import type { HearsayEvent } from '../../membership/events.ts';
import type { HearsayMessage } from '../../membership/messages.ts';
import type { HearsayProtocol } from '../../cluster/protocol/protocol.ts';
import type { ProcessSharedData } from '../../membership/process-shared-data.ts';
import type { DesignAdapter } from './adapter.ts';

export const hearsayAdapter: DesignAdapter<
  HearsayConfig,
  HearsayMessage,
  HearsayEvent,
  ProcessSharedData,
  HearsayProtocol
> = {
  design: hearsay,

  config(name, seeds, tuning) {
    const { fanout: gossipFanout = PRESETS.lan.gossipFanout } = tuning;
    // Without seeds there is no join, so no server would confirm that this node is reachable by
    // TCP.
    const streams = seeds.length === 0 ? 'yes' : 'unknown';
    return hearsayConfig({ name, seeds, gossipFanout, streams, ...tuning.hearsay });
  },

  introduce(hosts, known = hosts) {
    const infos = known.map((host) => host.call((protocol) => protocol.info));
    for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, infos));
  },

  live: (protocol) => protocol.live,
  rounds: (protocol) => protocol.gossipRounds,
};
