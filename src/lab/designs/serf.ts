import { SERF_DEFAULTS, serfConfig } from '../../systems/serf/config.ts';
import { serf } from '../../systems/serf/protocol.ts';
import { designAdapter, modelScenarios } from './adapter.ts';

export const serfAdapter = designAdapter(serf, {
  config(name, seeds, { fanout, serf: given = {} }) {
    return serfConfig({ name, seeds, ...(fanout && { gossipNodes: fanout }), ...given });
  },
  ownEntry: (protocol) => protocol.ownMember,
  rounds: (protocol) => protocol.rounds,
});

export const serfScenarios = modelScenarios(serfAdapter, serfConfig, SERF_DEFAULTS, {
  /** Argument: `name=payload`. */
  publish(protocol, env, text = '') {
    const [name, payload = ''] = text.split(/=(.*)/s);
    protocol.messages.publish(env, name || 'event', payload);
  },
  query: (protocol, env) => void protocol.messages.ask(env, 'search', ''),
});
