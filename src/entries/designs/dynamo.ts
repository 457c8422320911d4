export { dynamoCodec } from '../../systems/dynamo/codec.ts';
export { type DynamoConfig, DYNAMO_DEFAULTS, dynamoConfig } from '../../systems/dynamo/config.ts';
export type { DynamoEnv } from '../../systems/dynamo/messages.ts';
export type {
  MembershipChange,
  ValueVersion,
  DynamoMessage,
  DynamoEvent,
} from '../../systems/dynamo/messages.ts';
export { DynamoProtocol } from '../../systems/dynamo/protocol.ts';
export { dynamo } from '../../systems/dynamo/protocol.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
