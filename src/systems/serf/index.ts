/** memberlist and Serf, which Consul, Nomad and Alertmanager use. */
import type { Book, Design } from '../../core/index.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import { serfCodec } from './codec.ts';
import type { SerfConfig } from './config.ts';
import type { SerfEvent, SerfMessage } from './messages.ts';
import { SerfProtocol } from './protocol.ts';

export const serf: Design<SerfConfig, SerfMessage, SerfEvent, Book, SerfProtocol> = {
  name: 'serf',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: serfCodec,
  create: (config, book, saved = []) => new SerfProtocol(config, book, saved),
};
