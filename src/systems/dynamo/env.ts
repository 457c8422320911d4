import type { Env } from '../../core/index.ts';
import type { DynamoEvent, DynamoMessage } from './messages.ts';

export type DynamoEnv = Env<DynamoMessage, DynamoEvent>;
