import { fabric } from '../../systems/fabric/index.ts';
import { FABRIC_DEFAULTS, fabricConfig, type FabricConfig } from '../../systems/fabric/config.ts';
import { scenarioDesign } from '../../sim/run-scenario.ts';
import { fabricAdapter } from '../adapters/fabric.ts';
import { checkedConfig } from './checked-config.ts';
import { convergedStart } from './converged-start.ts';

export const fabricScenarios = scenarioDesign(
  fabric,
  (given) => fabricConfig(checkedConfig<FabricConfig>(given, FABRIC_DEFAULTS)),
  {
    leave: (protocol, env) => protocol.leave(env),
    /** Argument: the text of a block. */
    publish: (protocol, env, text = '') => protocol.publish(env, text),
  },
  undefined,
  convergedStart(fabricAdapter),
);
