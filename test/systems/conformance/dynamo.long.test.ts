import { dynamo, dynamoConfig } from '../../../src/entries/designs/dynamo.ts';
import { testConformance } from './suite.ts';

testConformance({
  design: dynamo,
  config: (name, seeds) => dynamoConfig({ name, seeds }),
  leave: (protocol, env) => protocol.leave(env),
});
