import { heartbeat } from '../../systems/heartbeat/index.ts';
import { HEARTBEAT_DEFAULTS, heartbeatConfig } from '../../systems/heartbeat/config.ts';
import type { HeartbeatConfig } from '../../systems/heartbeat/config.ts';
import { scenarioDesign } from '../../sim/run-scenario.ts';
import { heartbeatAdapter } from '../adapters/heartbeat.ts';
import { checkedConfig } from './checked-config.ts';
import { convergedStart } from './converged-start.ts';

export const heartbeatScenarios = scenarioDesign(
  heartbeat,
  (given) => heartbeatConfig(checkedConfig<HeartbeatConfig>(given, HEARTBEAT_DEFAULTS)),
  { leave: (protocol, env) => protocol.leave(env) },
  undefined,
  convergedStart(heartbeatAdapter),
);
