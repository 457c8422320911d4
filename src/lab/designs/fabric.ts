import { FABRIC_DEFAULTS, fabricConfig } from '../../systems/fabric/config.ts';
import { fabric } from '../../systems/fabric/protocol.ts';
import { designAdapter, modelScenarios } from './adapter.ts';

export const fabricAdapter = designAdapter(fabric, {
  config(name, seeds, { fanout = FABRIC_DEFAULTS.fanout, fabric: given }) {
    return fabricConfig({ name, seeds, fanout, ...given });
  },
  ownEntry: (protocol) => protocol.ownMessage,
  rounds: (protocol) => protocol.rounds,
});

export const fabricScenarios = modelScenarios(fabricAdapter, fabricConfig, FABRIC_DEFAULTS, {
  /** Argument: the text of a block. */
  publish: (protocol, env, text = '') => protocol.publish(env, text),
});
