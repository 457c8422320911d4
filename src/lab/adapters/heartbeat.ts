import type { Book } from '../../core/index.ts';
import { HEARTBEAT_DEFAULTS, heartbeatConfig } from '../../systems/heartbeat/config.ts';
import type { HeartbeatConfig } from '../../systems/heartbeat/config.ts';
import { heartbeat } from '../../systems/heartbeat/index.ts';
import type { HeartbeatEvent, HeartbeatMessage } from '../../systems/heartbeat/messages.ts';
import type { HeartbeatProtocol } from '../../systems/heartbeat/protocol.ts';
import type { DesignAdapter } from './adapter.ts';

export const heartbeatAdapter: DesignAdapter<
  HeartbeatConfig,
  HeartbeatMessage,
  HeartbeatEvent,
  Book,
  HeartbeatProtocol
> = {
  design: heartbeat,

  config(name, seeds, tuning) {
    const { fanout = HEARTBEAT_DEFAULTS.fanout, mode = HEARTBEAT_DEFAULTS.mode } = tuning;
    return heartbeatConfig({ name, seeds, fanout, mode, ...tuning.heartbeat });
  },

  introduce(hosts, known = hosts) {
    const infos = known.map((host) => host.call((protocol) => protocol.ownEntry));
    for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, infos));
  },

  live: (protocol) => protocol.live,
  rounds: (protocol) => protocol.rounds,
};
