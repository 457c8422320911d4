/** Amazon's Dynamo, after its paper. */
import type { Book, Design } from '../../core/index.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import { dynamoCodec } from './codec.ts';
import type { DynamoConfig } from './config.ts';
import type { DynamoEvent, DynamoMessage } from './messages.ts';
import { DynamoProtocol } from './protocol.ts';

export const dynamo: Design<DynamoConfig, DynamoMessage, DynamoEvent, Book, DynamoProtocol> = {
  name: 'dynamo',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: dynamoCodec,
  create: (config, book, saved = []) => new DynamoProtocol(config, book, saved),
};
