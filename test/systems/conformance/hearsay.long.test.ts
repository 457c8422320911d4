import { hearsay, hearsayConfig } from '../../../src/entries/designs/hearsay.ts';
import { testConformance } from './suite.ts';

testConformance({
  design: hearsay,
  config: (name, seeds) => hearsayConfig({ name, seeds }),
  leave: (protocol, env) => protocol.leave(env),
});
