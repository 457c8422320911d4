/** The gossip of Hyperledger Fabric. */
import type { Book, Design } from '../../core/index.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import { fabricCodec } from './codec.ts';
import type { FabricConfig } from './config.ts';
import type { FabricEvent, FabricMessage } from './messages.ts';
import { FabricProtocol } from './protocol.ts';

export const fabric: Design<FabricConfig, FabricMessage, FabricEvent, Book, FabricProtocol> = {
  name: 'fabric',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: fabricCodec,
  create: (config, book, saved = []) => new FabricProtocol(config, book, saved),
};
