/** Gossip of heartbeats, the baseline design. */
import type { Book, Design } from '../../core/index.ts';
import { heartbeatCodec } from './codec.ts';
import type { HeartbeatConfig } from './config.ts';
import type { HeartbeatEvent, HeartbeatMessage } from './messages.ts';
import { HeartbeatProtocol } from './protocol.ts';

export const heartbeat: Design<
  HeartbeatConfig,
  HeartbeatMessage,
  HeartbeatEvent,
  Book,
  HeartbeatProtocol
> = {
  name: 'heartbeat',
  share: (book) => book,
  codec: () => heartbeatCodec,
  create: (config, book, saved = []) => new HeartbeatProtocol(config, book, saved),
};
