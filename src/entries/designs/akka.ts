export { akkaCodec } from '../../systems/akka/codec.ts';
export { type AkkaConfig, AKKA_DEFAULTS, akkaConfig } from '../../systems/akka/config.ts';
export { MEMBER_STATUSES } from '../../systems/akka/messages.ts';
export type {
  AkkaStatus,
  AkkaMember,
  Observation,
  ClusterState,
  AkkaMessage,
  AkkaEvent,
} from '../../systems/akka/messages.ts';
export { type AkkaEnv, AkkaProtocol } from '../../systems/akka/protocol.ts';
export { akka } from '../../systems/akka/protocol.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
