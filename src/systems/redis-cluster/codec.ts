import { NAME_BYTES_MAX } from '../../core/check-config.ts';
import {
  byType,
  codecOf,
  fixedBytes,
  integer,
  list,
  oneOf,
  optional,
  record,
  route,
  text,
} from '../fields.ts';
import { type ClusterHeader, type GossipEntry, type RedisClusterMessage } from './messages.ts';
import { SLOTS } from './slots.ts';

const name = text(1, NAME_BYTES_MAX);
const header = record<ClusterHeader>({
  name,
  start: integer,
  currentEpoch: integer,
  configEpoch: integer,
  slots: fixedBytes(SLOTS / 8),
  master: optional(name),
});
const entries = list(
  record<GossipEntry>({
    name,
    peer: route,
    start: integer,
    pongAt: integer,
    isMaster: oneOf(false, true),
    status: oneOf('alive', 'suspect', 'dead'),
  }),
);

/**
 * Bytes that Redis needs in addition, because its fields have fixed lengths: 2,256 bytes for a
 * header and 104 for an entry, where this format needs about 2,085 and 40.
 */
const HEADER_BYTES_MORE = 171;
const ENTRY_BYTES_MORE = 64;

/** A custom format, since only simulations use it. */
export const redisClusterCodec = codecOf(
  byType<RedisClusterMessage>({
    ping: { header, entries },
    pong: { header, entries },
    meet: { header, entries },
    fail: { header, name },
    forget: { header, name },
    'vote-request': { header },
    vote: { header },
    update: { header, owner: header },
  }),
  (message) =>
    HEADER_BYTES_MORE + ('entries' in message ? ENTRY_BYTES_MORE * message.entries.length : 0),
);
