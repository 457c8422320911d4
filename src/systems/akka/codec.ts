import type { Book, Codec } from '../../core/index.ts';
import { NAME_BYTES_MAX } from '../../core/check-config.ts';
import { byType, codecOf, integer, mapOf, oneOf, record, route, setOf, text } from '../fields.ts';
import { MEMBER_STATUSES } from './messages.ts';
import type { AkkaMember, AkkaMessage, ClusterState } from './messages.ts';

/** Artery's header, and the paths of both actors. Fitted to the traffic of 12 Pekko 1.7 nodes. */
const ENVELOPE_BYTES = 305;

const name = text(1, NAME_BYTES_MAX);
const clock = mapOf(route, integer);
const observation = record({ version: integer, unreachable: setOf(route) });

/** A format of its own, because only simulations use it. Akka also compresses the state. */
const state = record<ClusterState>({
  members: mapOf(
    route,
    record<AkkaMember>({ peer: route, name, start: integer, status: oneOf(...MEMBER_STATUSES) }),
  ),
  seen: setOf(route),
  clock,
  observations: mapOf(route, observation),
});

export const akkaCodec: (book: Book) => Codec<AkkaMessage> = codecOf(
  byType<AkkaMessage>({
    heartbeat: {},
    'heartbeat-reply': {},
    'init-join': {},
    'init-join-ack': {},
    join: { name, start: integer },
    welcome: { state },
    gossip: { state },
    status: { clock, seen: integer },
    'exiting-confirmed': {},
  }),
  () => ENVELOPE_BYTES,
);
