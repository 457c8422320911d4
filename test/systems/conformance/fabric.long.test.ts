import { fabric, fabricConfig } from '../../../src/entries/designs/fabric.ts';
import { testConformance } from './suite.ts';

testConformance({
  design: fabric,
  config: (name, seeds) => fabricConfig({ name, seeds }),
  leave: (protocol, env) => protocol.leave(env),
});
