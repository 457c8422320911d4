import { AKKA_DEFAULTS, akkaConfig } from '../../systems/akka/config.ts';
import { akka } from '../../systems/akka/protocol.ts';
import { designAdapter, modelScenarios } from './adapter.ts';

export const akkaAdapter = designAdapter(akka, {
  config: (name, seeds, tuning) => akkaConfig({ name, seeds, ...tuning.akka }),
  ownEntry: (protocol) => protocol.ownMember,
  rounds: (protocol) => protocol.rounds,
});

export const akkaScenarios = {
  ...modelScenarios(akkaAdapter, akkaConfig, AKKA_DEFAULTS),
  avoidsSuspects: true,
};
