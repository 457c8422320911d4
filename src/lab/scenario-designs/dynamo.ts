import { dynamo } from '../../systems/dynamo/index.ts';
import { DYNAMO_DEFAULTS, dynamoConfig, type DynamoConfig } from '../../systems/dynamo/config.ts';
import { scenarioDesign } from '../../sim/run-scenario.ts';
import { dynamoAdapter } from '../adapters/dynamo.ts';
import { checkedConfig } from './checked-config.ts';
import { convergedStart } from './converged-start.ts';

export const dynamoScenarios = scenarioDesign(
  dynamo,
  (given) => dynamoConfig(checkedConfig<DynamoConfig>(given, DYNAMO_DEFAULTS)),
  {
    leave: (protocol, env) => protocol.leave(env),
    /** Argument: `key=value`. */
    'map-set'(protocol, env, text = '') {
      const [key = '', value = ''] = text.split('=', 2);
      protocol.put(env, key, value);
    },
  },
  undefined,
  convergedStart(dynamoAdapter),
);
