import { DYNAMO_DEFAULTS, dynamoConfig } from '../../systems/dynamo/config.ts';
import { dynamo } from '../../systems/dynamo/protocol.ts';
import { designAdapter, modelScenarios } from './adapter.ts';
import type { PutCalled } from './command-results.ts';

export const dynamoAdapter = designAdapter(dynamo, {
  config: (name, seeds, tuning) => dynamoConfig({ name, seeds, ...tuning.dynamo }),
  ownEntry: (protocol) => protocol.ownEntry,
  rounds: (protocol) => protocol.rounds,
});

export const dynamoScenarios = modelScenarios(dynamoAdapter, dynamoConfig, DYNAMO_DEFAULTS, {
  /** Argument: `key=value`. */
  'map-set'(protocol, env, text = '') {
    const [key = '', value = ''] = text.split(/=(.*)/s);
    const event: PutCalled = { type: 'put-called', id: protocol.put(env, key, value) };
    env.emit(event as never);
  },
});
