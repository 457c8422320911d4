import { akka, akkaConfig } from '../../../src/entries/designs/akka.ts';
import { testConformance } from './suite.ts';

testConformance({
  design: akka,
  config: (name, seeds) => akkaConfig({ name, seeds }),
  leave: (protocol, env) => protocol.leave(env),
});
