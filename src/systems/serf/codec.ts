import { NAME_BYTES_MAX } from '../../core/check-config.ts';
import {
  byType,
  bytesUpTo,
  codecOf,
  integer,
  list,
  oneOf,
  record,
  route,
  text,
} from '../fields.ts';
import type { PushedMember, SerfClocks, SerfMessage, SerfUpdate, UserEvent } from './messages.ts';

/** Without the fields that only real members use. */
type Simulated<T> = T extends unknown ? Omit<T, 'coalesce' | 'timeoutMs'> : never;

const name = text(1, NAME_BYTES_MAX);
const payload = text(0, 512);
const isAck = oneOf(false, true);
const member = { name, peer: route, start: integer, incarnation: integer, meta: bytesUpTo(518) };
const accusation = { name, incarnation: integer, from: name };
const intent = { time: integer, name };
const update = byType<Simulated<SerfUpdate>>({
  alive: member,
  suspect: accusation,
  dead: accusation,
  joining: intent,
  leaving: intent,
  event: { time: integer, name, payload },
  query: { time: integer, id: integer, name, payload, origin: route, wantsAck: isAck },
});
const updates = list(update);
const event = byType<Simulated<UserEvent>>({ event: { time: integer, name, payload } });

/**
 * Bytes that memberlist needs in addition, because it writes the names of all fields. Measured with
 * memberlist 0.7 and Serf 0.11, for names of 16 characters. Packets have 11 bytes less, because
 * memberlist's encryption adds 29 bytes where the simulator counts 40.
 */
const MESSAGE_BYTES_MORE: Readonly<Record<Exclude<SerfMessage['type'], 'push-pull'>, number>> = {
  ping: 62,
  // With the network coordinates of the sender.
  ack: 139,
  nack: 0,
  'stream-ping': 73,
  'stream-ack': 20,
  'ping-request': 72,
  gossip: 0,
  answer: 39,
};
const UPDATE_BYTES_MORE = 25;
/** Push-pulls are compressed: 420 bytes and 15 for each member, which needs 27 here. */
const pushPullBytesMore = (members: number): number => Math.max(0, 420 - 12 * members);

export const serfCodec = codecOf(
  byType<SerfMessage>({
    ping: { seq: integer, name, updates },
    ack: { seq: integer, updates },
    nack: { seq: integer },
    'stream-ping': { seq: integer, name },
    'stream-ack': { seq: integer },
    'ping-request': { seq: integer, target: route, name },
    gossip: { updates },
    'push-pull': {
      step: oneOf('join', 'sync', 'reply'),
      clocks: record<SerfClocks>({ status: integer, event: integer, query: integer }),
      members: list(
        record<PushedMember>({ ...member, state: oneOf('alive', 'suspect', 'dead', 'left') }),
      ),
      events: list(event),
    },
    answer: { time: integer, id: integer, name, payload, isAck },
  }),
  (message) => {
    if (message.type === 'push-pull') return pushPullBytesMore(message.members.length);
    const updates = 'updates' in message ? message.updates.length : 0;
    return MESSAGE_BYTES_MORE[message.type] + UPDATE_BYTES_MORE * updates;
  },
);

/** Maximum size of an update in a packet. */
export function updateBytes(item: SerfUpdate): number {
  const texts = item.name.length + ('payload' in item ? item.payload.length : 0);
  const meta = 'meta' in item ? item.meta.length : 0;
  const from = 'from' in item ? item.from.length : 0;
  return UPDATE_BYTES_MORE + 30 + 3 * texts + meta + from;
}
