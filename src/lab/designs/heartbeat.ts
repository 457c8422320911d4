import { HEARTBEAT_DEFAULTS, heartbeatConfig } from '../../systems/heartbeat/config.ts';
import { heartbeat } from '../../systems/heartbeat/protocol.ts';
import { designAdapter, modelScenarios } from './adapter.ts';

export const heartbeatAdapter = designAdapter(heartbeat, {
  config(name, seeds, tuning) {
    const { fanout = HEARTBEAT_DEFAULTS.fanout, mode = HEARTBEAT_DEFAULTS.mode } = tuning;
    return heartbeatConfig({ name, seeds, fanout, mode, ...tuning.heartbeat });
  },
  keepsSeeds: true,
  ownEntry: (protocol) => protocol.ownEntry,
  rounds: (protocol) => protocol.rounds,
});

export const heartbeatScenarios = modelScenarios(
  heartbeatAdapter,
  heartbeatConfig,
  HEARTBEAT_DEFAULTS,
);
