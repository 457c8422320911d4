/**
 * Messages of caches as bytes. Numbers without a size are varints, and a list starts with a count.
 *
 * | part         | bytes                                                                 |
 * | ------------ | --------------------------------------------------------------------- |
 * | message      | remainingMs, since, version, list of (id 6, seq, ageMs), kind 1, body |
 * | sync, synced | askedMs 8, known, list of (name, movedMs)                             |
 * | sync-digest  | sync, digest 8                                                        |
 * | synced-ages  | synced, count, an age 1 each, form 1, digest 8 or a nodeId 8 each     |
 * | invalidate   | origin 6, seq, cache, scope 1, name, copy                             |
 * | ack          | foundSeq, or matchedSeq + 2^46                                        |
 * | ask          | id, cache, key, loadMs                                                |
 * | answer       | id, copy                                                              |
 * | done         | id, cache, key, copy                                                  |
 * | stale        | cache, key, expiredMs, patienceMs, backOffMs, copy                    |
 * | copy         | form 1 (none, text, bytes), ageMs, leftMs, list of tags, value        |
 *
 * `failed` and `unshared` look like `done`. `lease` adds a multiple of 2^46 to `known`. A reply
 * of 0.9 also adds 2^45, which means nothing.
 */
import { TIMEOUT_MS_MAX } from '../../core/arguments.ts';
import {
  NODE_ID_BYTES,
  readListUpTo,
  readNodeId,
  writeNodeId,
  decodeChoice,
  textBytes,
  type Reader,
  type Writer,
} from '../../core/index.ts';
import type { FeatureCodec } from '../../membership/wire/feature-codec.ts';
import { AGES_MAX, isReply } from './messages.ts';
import { CACHE_NAME_BYTES_MAX, CACHES_MAX, KEY_BYTES_MAX, MESSAGE_MS } from './messages.ts';
import { ORIGINS_MAX, TAG_BYTES_MAX, TAGS_MAX, TTL_MS_MAX, VALUE_BYTES_MAX } from './messages.ts';
import type { Ages, Body, CacheMessage, Copy, Sync } from './messages.ts';

export const cacheCodec: FeatureCodec<CacheMessage> = {
  numbers: { 'cache-message': 80 },

  isReply: ({ body }) => isReply(body),

  sizeOf: ({ body, progress }) =>
    HEAD_BYTES + progress.origins.length * ORIGIN_BYTES + bodyBytes(body),

  write({ body, progress, remainingMs }, to) {
    to.varint(remainingMs);
    to.varint(progress.since);
    to.varint(progress.version);
    to.varint(progress.origins.length);
    for (const { id, seq, ageMs } of progress.origins) {
      to.u48(id);
      to.varint(seq);
      to.varint(ageMs);
    }
    to.u8(KINDS.indexOf(wireKindOf(body)));
    writeBody(body, to);
  },

  read(type, from) {
    const remainingMs = readUpTo(MESSAGE_MS, from);
    const since = from.varint();
    const version = from.varint();
    const origins = readListUpTo(ORIGINS_MAX, from, () => ({
      id: from.u48(),
      seq: from.varint(),
      ageMs: from.varint(),
    }));
    return { type, remainingMs, progress: { since, version, origins }, body: readBody(from) };
  },
};

function wireKindOf(body: Body): (typeof KINDS)[number] {
  if (body.kind === 'sync' && body.digest !== undefined) return 'sync-digest';
  return body.kind === 'synced' && body.ages !== undefined ? 'synced-ages' : body.kind;
}

function bodyBytes(body: Body): number {
  switch (body.kind) {
    case 'sync':
    case 'synced':
      return body.caches.reduce((sum, { name }) => sum + textBytes(name) + 6, agesBytes(body));
    case 'invalidate':
      return textBytes(body.cache) + textBytes(body.name) + copyBytes(body.copy);
    case 'ask':
      return textBytes(body.cache) + textBytes(body.key);
    case 'answer':
      return copyBytes(body.copy);
    case 'done':
    case 'failed':
    case 'unshared':
    case 'stale':
      return textBytes(body.cache) + textBytes(body.key) + copyBytes(body.copy);
    case 'ack':
      return 0;
  }
}

function writeBody(body: Body, to: Writer): void {
  switch (body.kind) {
    case 'sync':
    case 'synced':
      return writeSync(body, to);
    case 'invalidate':
      to.u48(body.origin);
      to.varint(body.seq);
      to.text(body.cache);
      to.u8(SCOPES.indexOf(body.isSet ? 'set-key' : body.scope));
      to.text(body.name);
      return writeCopy(body.copy, to);
    case 'ask':
    case 'done':
    case 'failed':
    case 'unshared':
      to.varint(body.id);
      to.text(body.cache);
      to.text(body.key);
      return body.kind === 'ask' ? to.varint(body.loadMs) : writeCopy(body.copy, to);
    case 'answer':
      to.varint(body.id);
      return writeCopy(body.copy, to);
    case 'stale':
      to.text(body.cache);
      to.text(body.key);
      to.varint(body.expiredMs);
      to.varint(body.patienceMs);
      to.varint(body.backOffMs);
      return writeCopy(body.copy, to);
    case 'ack':
      return to.varint(body.matchedSeq ? body.matchedSeq + MATCH_UNIT : body.foundSeq);
  }
}

function readBody(from: Reader): Body {
  const kind = decodeChoice(KINDS, from.u8(), from);
  switch (kind) {
    case 'sync':
    case 'synced':
      return readSync(kind, from);
    case 'sync-digest':
      return { ...readSync('sync', from), digest: readNodeId(from) };
    case 'synced-ages':
      return { ...readSync('synced', from), ages: readAges(from) };
    case 'invalidate': {
      const [origin, seq, cache] = [from.u48(), from.varint(), from.text(CACHE_NAME_BYTES_MAX)];
      const given = decodeChoice(SCOPES, from.u8(), from);
      const [name, copy] = [from.text(KEY_BYTES_MAX), readCopy(from)];
      const isSet = given === 'set-key';
      const scope = isSet ? 'key' : given;
      return { kind, origin, seq, cache, scope, name, copy, isSet: isSet || undefined };
    }
    case 'stale':
      return {
        kind,
        cache: from.text(CACHE_NAME_BYTES_MAX),
        key: from.text(KEY_BYTES_MAX),
        expiredMs: readUpTo(TTL_MS_MAX, from),
        patienceMs: readUpTo(TIMEOUT_MS_MAX, from),
        backOffMs: readUpTo(MESSAGE_MS, from),
        copy: readCopy(from),
      };
    case 'ask':
    case 'done':
    case 'failed':
    case 'unshared': {
      const id = from.varint();
      const cache = from.text(CACHE_NAME_BYTES_MAX);
      const key = from.text(KEY_BYTES_MAX);
      return kind === 'ask'
        ? { kind, id, cache, key, loadMs: readUpTo(TIMEOUT_MS_MAX, from) }
        : { kind, id, cache, key, copy: readCopy(from) };
    }
    case 'answer':
      return { kind, id: from.varint(), copy: readCopy(from) };
    case 'ack': {
      const seq = from.varint();
      return seq > MATCH_UNIT
        ? { kind, foundSeq: 0, matchedSeq: seq - MATCH_UNIT }
        : { kind, foundSeq: seq };
    }
  }
}

function writeSync(sync: Sync, to: Writer): void {
  const { ages, askedMs, caches, digest, kind, known, lease } = sync;
  const mark = LEASES.indexOf(lease) * LEASE_UNIT;
  to.f64(askedMs);
  to.varint(lease === undefined ? known : (known % RELAY_UNIT) + mark);
  to.varint(caches.length);
  for (const { name, movedMs } of caches) {
    to.text(name);
    to.varint(movedMs);
  }
  if (kind === 'sync' && digest !== undefined) writeNodeId(to, digest);
  if (kind === 'synced' && ages !== undefined) writeAges(ages, to);
}

function readSync(kind: Sync['kind'], from: Reader): Sync {
  const askedMs = from.f64();
  if (!Number.isFinite(askedMs)) from.fail();
  const marked = from.varint();
  const lease = LEASES[Math.floor(marked / LEASE_UNIT)];
  const known = lease === undefined ? marked : marked % RELAY_UNIT;
  if (kind === 'synced' && lease === undefined) from.fail();
  const caches = readListUpTo(CACHES_MAX, from, () => ({
    name: from.text(CACHE_NAME_BYTES_MAX),
    movedMs: readUpTo(TTL_MS_MAX, from),
  }));
  return { kind, askedMs, known, caches, lease };
}

function agesBytes({ ages, digest }: Sync): number {
  if (ages === undefined) return digest === undefined ? 0 : NODE_ID_BYTES;
  const ids = typeof ages.members === 'string' ? 1 : ages.members.length;
  return AGES_BYTES + ages.steps.length + ids * NODE_ID_BYTES;
}

function writeAges({ members, steps }: Ages, to: Writer): void {
  to.varint(steps.length);
  to.bytes(steps);
  to.u8(MEMBER_FORMS.indexOf(typeof members === 'string' ? 'digest' : 'list'));
  for (const id of [members].flat()) writeNodeId(to, id);
}

function readAges(from: Reader): Ages {
  const count = readUpTo(AGES_MAX, from);
  const steps = new Uint8Array(from.bytes(count));
  const isDigest = decodeChoice(MEMBER_FORMS, from.u8(), from) === 'digest';
  return {
    members: isDigest ? readNodeId(from) : Array.from(steps, () => readNodeId(from)),
    steps,
  };
}

function copyBytes(copy: Copy | undefined): number {
  return copy?.tags.reduce((sum, tag) => sum + textBytes(tag) + 2, COPY_BYTES + copy.bytes) ?? 0;
}

function writeCopy(copy: Copy | undefined, to: Writer): void {
  if (copy === undefined) return to.u8(FORMS.indexOf('none'));
  const { ageMs, leftMs, tags, value } = copy;
  to.u8(FORMS.indexOf(typeof value === 'string' ? 'text' : 'bytes'));
  to.varint(ageMs);
  to.varint(leftMs);
  to.varint(tags.length);
  for (const tag of tags) to.text(tag);
  if (typeof value === 'string') return to.text(value);
  to.varint(value.length);
  to.bytes(value);
}

function readCopy(from: Reader): Copy | undefined {
  const form = decodeChoice(FORMS, from.u8(), from);
  if (form === 'none') return undefined;
  const ageMs = readUpTo(2 * TTL_MS_MAX, from);
  const leftMs = readUpTo(TTL_MS_MAX, from);
  const tags = readListUpTo(TAGS_MAX, from, () => from.text(TAG_BYTES_MAX));
  const value =
    form === 'text'
      ? from.text(VALUE_BYTES_MAX)
      : new Uint8Array(from.bytes(readUpTo(VALUE_BYTES_MAX, from)));
  return { value, bytes: valueBytes(value), tags, ageMs, leftMs };
}

export function valueBytes(value: Copy['value']): number {
  return typeof value === 'string' && /[\u0080-\uffff]/.test(value)
    ? textBytes(value)
    : value.length;
}

function readUpTo(max: number, from: Reader): number {
  const number = from.varint();
  if (number > max) from.fail();
  return number;
}

// The most that the numbers and lengths of each part take.
const HEAD_BYTES = 44;
const ORIGIN_BYTES = 22;
const COPY_BYTES = 12;
const AGES_BYTES = 3;
/** No invalidation has such a number, so a member running 0.9 ignores it. */
const MATCH_UNIT = 2 ** 46;
const LEASE_UNIT = 2 ** 46;
const RELAY_UNIT = 2 ** 45;
// Never reordered: the index is the number on the wire.
const KINDS = [
  'sync',
  'synced',
  'invalidate',
  'ack',
  'ask',
  'answer',
  'done',
  'failed',
  'unshared',
  'stale',
  'sync-digest',
  'synced-ages',
] as const;
const SCOPES = ['key', 'tag', 'all', 'set-key'] as const;
const LEASES = [undefined, true, false] as const;
const MEMBER_FORMS = ['digest', 'list'] as const;
const FORMS = ['none', 'text', 'bytes'] as const;
