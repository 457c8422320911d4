import { NAME_BYTES_MAX } from '../../core/check-config.ts';
import { byType, codecOf, integer, list, mapOf, oneOf, record, route, text } from '../fields.ts';
import type { DynamoMessage, MembershipChange, ValueVersion } from './messages.ts';

const name = text(1, NAME_BYTES_MAX);
const key = text(0, 1000);
const version = record<ValueVersion>({ key, value: text(0, 50_000), clock: mapOf(name, integer) });
const change = record<MembershipChange>({
  name,
  peer: route,
  start: integer,
  at: integer,
  isMember: oneOf(false, true),
});
const hash = { hash: integer };
const versions = list(version);

/** Dynamo's own format was not published. */
export const dynamoCodec = codecOf(
  byType<DynamoMessage>({
    hash,
    'hash-reply': hash,
    history: { changes: list(change) },
    put: { id: integer, version, hintFor: text(0, NAME_BYTES_MAX) },
    'put-reply': { id: integer },
    get: { id: integer, key },
    'get-reply': { id: integer, versions },
    tree: { path: list(integer), hashes: list(integer) },
    versions: { versions },
  }),
);
