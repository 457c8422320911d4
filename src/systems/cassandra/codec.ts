import { NAME_BYTES_MAX } from '../../core/check-config.ts';
import {
  address,
  byType,
  codecOf,
  integer,
  list,
  oneOf,
  optional,
  record,
  route,
  text,
} from '../fields.ts';
import type { CassandraMessage, Digest, EndpointDetails, StateUpdate } from './messages.ts';

/**
 * Bytes that Cassandra sends in addition: 16 tokens, host ID, schema, load and more with each full
 * state, and the names of cluster and partitioner with each `syn`.
 */
const OTHER_STATES_BYTES = 610;
const SYN_NAMES_BYTES = 60;

const digests = list(record<Digest>({ address, generation: integer, version: integer }));
const details = record<EndpointDetails>({
  name: text(1, NAME_BYTES_MAX),
  peer: route,
  status: oneOf('normal', 'left'),
  version: integer,
});
const states = list(
  record<StateUpdate>({
    address,
    generation: integer,
    heartbeat: integer,
    details: optional(details),
  }),
);

/** A custom format, since only simulations use it. */
export const cassandraCodec = codecOf(
  byType<CassandraMessage>({
    syn: { digests },
    ack: { requests: digests, states },
    ack2: { states },
    echo: {},
    'echo-reply': {},
  }),
  (message) => {
    if (message.type === 'syn') return SYN_NAMES_BYTES;
    const states = 'states' in message ? message.states : [];
    return OTHER_STATES_BYTES * states.filter(({ details }) => details !== undefined).length;
  },
);
