/** The cluster membership of Akka and Pekko. */
import type { Book, Design } from '../../core/index.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import { akkaCodec } from './codec.ts';
import type { AkkaConfig } from './config.ts';
import type { AkkaEvent, AkkaMessage } from './messages.ts';
import { AkkaProtocol } from './protocol.ts';

export const akka: Design<AkkaConfig, AkkaMessage, AkkaEvent, Book, AkkaProtocol> = {
  name: 'akka',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: akkaCodec,
  create: (config, book, saved = []) => new AkkaProtocol(config, book, saved),
};
