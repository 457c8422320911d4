import { serf, serfConfig } from '../../../src/entries/designs/serf.ts';
import { testConformance } from './suite.ts';

testConformance({
  design: serf,
  config: (name, seeds) => serfConfig({ name, seeds, deadNodeReclaimMs: 1000 }),
  leave: (protocol, env) => protocol.leave(env),
});
