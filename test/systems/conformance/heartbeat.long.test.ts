import { heartbeat, heartbeatConfig } from '../../../src/entries/designs/heartbeat.ts';
import { testConformance } from './suite.ts';

testConformance({
  design: heartbeat,
  config: (name, seeds) => heartbeatConfig({ name, seeds }),
  leave: (protocol, env) => protocol.leave(env),
});
