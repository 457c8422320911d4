import { serf } from '../../systems/serf/index.ts';
import { SERF_DEFAULTS, serfConfig, type SerfConfig } from '../../systems/serf/config.ts';
import { scenarioDesign } from '../../sim/run-scenario.ts';
import { serfAdapter } from '../adapters/serf.ts';
import { checkedConfig } from './checked-config.ts';
import { convergedStart } from './converged-start.ts';

export const serfScenarios = scenarioDesign(
  serf,
  (given) => serfConfig(checkedConfig<SerfConfig>(given, SERF_DEFAULTS)),
  {
    leave: (protocol, env) => protocol.leave(env),
    /** Argument: `name=payload`. */
    publish(protocol, env, text = '') {
      const [name, payload = ''] = text.split('=', 2);
      protocol.messages.publish(env, name || 'event', payload);
    },
    query: (protocol, env) => void protocol.messages.ask(env, 'search', ''),
  },
  undefined,
  convergedStart(serfAdapter),
);
