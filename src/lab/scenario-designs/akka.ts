import { akka } from '../../systems/akka/index.ts';
import { AKKA_DEFAULTS, akkaConfig, type AkkaConfig } from '../../systems/akka/config.ts';
import { scenarioDesign } from '../../sim/run-scenario.ts';
import { akkaAdapter } from '../adapters/akka.ts';
import { checkedConfig } from './checked-config.ts';
import { convergedStart } from './converged-start.ts';

export const akkaScenarios = scenarioDesign(
  akka,
  (given) => akkaConfig(checkedConfig<AkkaConfig>(given, AKKA_DEFAULTS)),
  { leave: (protocol, env) => protocol.leave(env) },
  undefined,
  convergedStart(akkaAdapter),
);
