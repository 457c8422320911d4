export { fabricCodec } from '../../systems/fabric/codec.ts';
export { type FabricConfig, FABRIC_DEFAULTS, fabricConfig } from '../../systems/fabric/config.ts';
export type {
  AliveMessage,
  LedgerBlock,
  PushedItem,
  FabricMessage,
  FabricEvent,
} from '../../systems/fabric/messages.ts';
export { type FabricEnv, FabricProtocol } from '../../systems/fabric/protocol.ts';
export { fabric } from '../../systems/fabric/protocol.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
