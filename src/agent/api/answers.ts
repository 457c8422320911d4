/** Answers of the routes, for the documentation. The types are in `src/agent/client`. */
import { z } from 'zod';
import { ROTATION_STEPS } from '../../cluster/key-rotation.ts';
import { json } from './fields.ts';

const count = z.int().nonnegative();
const milliseconds = z.number().describe('Milliseconds since 1970');
const tags = z.record(z.string(), z.string());
const counters = z.record(z.string(), z.unknown()).describe('Counters, keyed by name');

const memberFields = {
  name: z.string(),
  address: z.string().describe('ip:port'),
  nodeId: z.string(),
  status: z.enum(['alive', 'suspect', 'dead', 'left', 'evicted']),
  quality: z
    .enum(['sound', 'unsound'])
    .describe('Unsound: running, but often suspected or unable to work'),
  trouble: z.string().optional().describe('Why the member is unable to work'),
  tags,
  streams: z.string().describe('Whether it is reachable over TCP'),
  start: milliseconds,
  counter: count.describe('Incarnation'),
  rttMs: z.number().nullable().describe('Smoothed round-trip time of pings'),
  probe: z.record(z.string(), z.unknown()).optional().describe('Last probe by this node'),
};
export const listedMember = z
  .object({
    ...memberFields,
    since: milliseconds.nullable().describe('Time of the last status change'),
    unsoundSince: milliseconds.optional().describe('When it became unsound'),
  })
  .meta({ id: 'Member' });

export const historyEntry = z.looseObject({ at: milliseconds, life: z.string(), type: z.string() });

export const memberView = z.object({
  from: z.string().describe('Member that observed these changes'),
  changes: z.array(z.object({ at: milliseconds, status: memberFields.status })),
});

export const memberDetails = z.object({
  member: listedMember,
  history: z.array(historyEntry),
  recordedBy: z.string().optional().describe('On a guest, the member that supplied the history'),
  pauses: z
    .array(z.object({ from: milliseconds, to: milliseconds }))
    .optional()
    .describe('Pauses reported by the member; absent if it did not answer'),
  why: z.array(z.string()).describe('Explains the last suspicion and what to check'),
});

export const aggregate = z.object({
  count,
  sum: z.number(),
  min: z.number().optional().describe('min, max and mean are absent if no value is numeric'),
  max: z.number().optional(),
  mean: z.number().optional(),
  skipped: count.describe('Members whose value is not a number'),
});

export const serviceInstances = z.array(
  z.object({
    service: z.string(),
    member: z.string(),
    address: z.string().describe('host:port'),
    host: z.string(),
    port: count,
    tags: z.record(z.string(), z.string()),
    weight: z.number(),
    load: z.number(),
    isHealthy: z.boolean(),
    why: z.string().optional().describe('Why it is not healthy'),
  }),
);

const lockStatus = z.object({
  state: z.enum(['unavailable', 'idle', 'blocked', 'ready']),
  why: z.string().optional().describe('Why no lock can be granted'),
  leader: z
    .string()
    .optional()
    .describe('Lock leader; with a referee, known only while locks are in use'),
  referee: z.literal(true).optional().describe('Set if a referee chooses the lock leader'),
  voters: z.array(z.string()),
  blockers: z.array(z.object({ address: z.string(), reason: z.string() })),
  held: count.describe('Locks held by this node'),
  waiting: count.describe('Lock requests waiting on this node'),
});
const token = count.describe('Fencing token, which increases with each grant');
export const lockReport = lockStatus.extend({
  locks: z
    .array(
      z.object({
        name: z.string(),
        holder: z.string(),
        token,
        waiters: z.array(z.string()),
        since: milliseconds.optional().describe('When it was granted, if reported by the holder'),
      }),
    )
    .nullable()
    .describe('Null if no leader is known'),
});
export const lockNotice = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('granted'),
    token,
    lease: z.string().describe('Lease ID for /v1/leases'),
  }),
  z.object({ type: z.literal('busy') }),
  z.object({ type: z.enum(['failed', 'lost']), code: z.string(), message: z.string() }),
]);

export const agentInfo = z
  .object({
    name: z.string(),
    cluster: z.string(),
    isGuest: z.literal(true).optional().describe('Set if the node is a guest'),
    phase: z.string(),
    address: z.string().nullable(),
    nodeId: z.string().nullable(),
    start: milliseconds.nullable(),
    members: count.describe('Live members, including this node'),
    health: count.describe('Local health score, from 0 (healthy) to 8'),
    quality: memberFields.quality.nullable(),
    isReady: z.boolean().describe('True if it has joined and can accept work'),
    troubles: z.array(z.object({ cause: z.string(), why: z.string() })),
    zone: z.string().nullable().describe('The zone tag of this node'),
    zones: z
      .array(z.object({ name: z.string(), members: count, relays: z.array(z.string()) }))
      .nullable()
      .describe('At most 64 zones with their live members; null if zones are off'),
    zonesOmitted: count.describe('Number of zones left out of the list'),
    locks: lockStatus,
    checksum: z.number(),
    load: counters.nullable(),
    now: milliseconds,
    uptimeMs: z.number(),
    rssBytes: count,
    pid: count,
    version: z.string(),
    http: z.string().nullable(),
    identity: z.looseObject({ publicKey: z.string(), expires: milliseconds.nullable() }).nullable(),
    tls: z.object({ expires: milliseconds }).nullable(),
    https: z.object({ expires: milliseconds }).nullable(),
    dns: z
      .object({
        address: z.string(),
        domain: z.string(),
        answered: z.int(),
        malformed: z.int(),
        rateLimited: z.int(),
      })
      .nullable(),
    compress: z.boolean(),
    impairments: z.record(z.string(), z.unknown()).nullable(),
    dataDir: z.record(z.string(), z.unknown()).nullable(),
    handlers: counters,
    protocol: counters.nullable(),
    counters,
  })
  .meta({ id: 'Info' });

const encodedContent = {
  value: json.optional(),
  base64: z.string().optional().describe('Used instead of `value` for binary data'),
};
export const listedEntries = z.array(z.object({ key: z.string(), ...encodedContent }));

/** Event of any stream. */
export const event = z.looseObject({ type: z.string() }).meta({ id: 'Event' });

export const queryNotice = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('answer'),
    from: z.string(),
    error: z.looseObject({ why: z.string(), text: z.string() }).optional(),
    ...encodedContent,
  }),
  z.looseObject({ type: z.literal('summary') }),
]);

export const published = z
  .object({ origin: z.string(), seq: count })
  .describe('Identifies the event in /v1/traces');
const traced = { origin: z.string(), nodeId: z.string(), seq: count, topic: z.string() };
export const tracedEvents = z.array(z.object(traced));
export const trace = z.object({
  ...traced,
  roots: z.array(z.looseObject({ member: z.string() })).describe('Delivery tree of the event'),
  silent: z.array(z.string()).describe('Members that did not answer'),
});

export const access = z.object({
  role: z.enum(['none', 'read', 'write', 'admin']),
  mayImpair: z.boolean().describe('True if the caller may simulate network faults'),
});
export const ownTags = z.object({ tags });
export const tagsChanged = z.object({ tags, missing: z.array(z.string()) });
export const nothing = z.object({});
export const clusterCounters = z.object({
  health: count,
  protocol: counters,
  resources: z.array(z.object({ what: z.string(), count, countMax: count })),
  host: counters,
  listenerErrors: count,
});
export const keyChanged = z.object({
  unconfirmed: z.array(z.string()).describe('Members that did not report their keys'),
});
export const rotationNotice = z.discriminatedUnion('type', [
  z.object({ type: z.literal('progress'), step: z.enum(ROTATION_STEPS), members: count }),
  z.object({
    type: z.literal('rotated'),
    fingerprint: z.string(),
    members: count,
    unsaved: z.array(z.string()).describe('Members that have the key only in memory'),
    excluded: z.array(z.string()).describe('Members that must be given the new key to rejoin'),
  }),
  z.object({ type: z.literal('stopped'), code: z.string(), message: z.string() }),
]);
export const listedKeys = z.array(z.object({ fingerprint: z.string(), used: z.boolean() }));
