/** What a message of any design carries, as fields and tables that a page can show. */
import type { Address, Peer } from '../../core/index.ts';
import type { HearsayMessage } from '../../cluster/protocol/features.ts';
import { unbatched } from '../../features/channel/messages.ts';
import type { CassandraMessage } from '../../systems/cassandra/messages.ts';
import type { FabricMessage } from '../../systems/fabric/messages.ts';
import type { HeartbeatMessage } from '../../systems/heartbeat/messages.ts';
import type { RedisClusterMessage } from '../../systems/redis-cluster/messages.ts';
import { slotsOf, type SlotSet } from '../../systems/redis-cluster/slots.ts';
import type { RumorMessage } from '../../systems/rumor/messages.ts';
import type { SerfMessage } from '../../systems/serf/messages.ts';
import { featureFields, featureRows } from './packet-features.ts';
import type { Field, Row } from './packet-words.ts';

export interface PacketContent {
  /** Type of the message, as its system calls it. */
  readonly kind: string;
  readonly fields: Row;
  /** Members or records that the sender tells of. */
  readonly rows: readonly Row[];
  /** Those that it asks for. */
  readonly requests?: readonly Row[];
}

/** What a message does not say itself. */
export interface PacketContext {
  readonly nameOf: (node: Peer | Address) => string;
  /** True if the message answers a pull. */
  readonly isReply: boolean;
}

type Reader = (message: never, context: PacketContext) => PacketContent;

const READERS = {
  rumor: rumorContent,
  hearsay: batchContent,
  serf: serfContent,
  cassandra: cassandraContent,
  'redis-cluster': redisContent,
  fabric: fabricContent,
  heartbeat: heartbeatContent,
};
export type PacketDesign = keyof typeof READERS;

export function packetContent(
  design: PacketDesign,
  message: object,
  context: PacketContext,
): PacketContent {
  const readers: Record<PacketDesign, Reader> = READERS;
  return readers[design](message as never, context);
}

function rumorContent(message: RumorMessage, { isReply }: PacketContext): PacketContent {
  const { type } = message;
  if (type === 'rumor')
    return { kind: isReply ? 'reply' : 'push', fields: {}, rows: [message.record!] };
  if (type !== 'pull') return { kind: type, fields: pick(message, ['useful']), rows: [] };
  const { key, version } = message.held!;
  return { kind: type, fields: {}, rows: [], requests: [{ key, held: version }] };
}

/** This protocol has one type of message for its table and for a request. */
function heartbeatContent({ entries, wantsReply }: HeartbeatMessage): PacketContent {
  const request = entries.length === 1 ? 'pull' : 'table + pull';
  return {
    kind: wantsReply ? request : 'table',
    fields: { wantsReply },
    rows: entries.map(({ heartbeat, name, status }) => ({ name, status, heartbeat })),
  };
}

/** A batch has the name and the fields of its first message, and the rows of all. */
function batchContent(message: HearsayMessage, context: PacketContext): PacketContent {
  const parts = unbatched(message).map((part) => hearsayContent(part as HearsayMessage, context));
  return {
    ...(parts[0] ?? hearsayContent(message, context)),
    rows: parts.flatMap(({ rows }) => rows),
  };
}

function hearsayContent(message: HearsayMessage, { nameOf }: PacketContext): PacketContent {
  return {
    kind: message.type,
    fields: {
      ...pick(message, ['seq', 'failure', 'outcome', 'checksum', 'wantsReply']),
      ...pick(message, ['term', 'isVote', 'yes']),
      ...featureFields(message),
      ...(message.type === 'ping-request' && { target: nameOf(message.target) }),
      ...('info' in message && pick(message.info, ['name', 'incarnation'])),
      ...('hashes' in message && { hashes: message.hashes.length }),
    },
    rows:
      'updates' in message
        ? message.updates.map(({ accusers, info, status }) => ({
            name: info.name,
            status,
            incarnation: info.incarnation,
            ...(accusers.length > 0 && { from: accusers.map(({ by }) => by).join(' ') }),
          }))
        : featureRows(message),
  };
}

function serfContent(message: SerfMessage): PacketContent {
  const members = 'members' in message ? message.members : [];
  return {
    kind: message.type,
    fields: { ...pick(message, ['seq']), ...('name' in message && { target: message.name }) },
    rows: ('updates' in message ? message.updates : members).map((update) => ({
      name: update.name,
      status: 'state' in update ? update.state : update.type,
      ...pick(update, ['incarnation', 'from']),
    })),
  };
}

function cassandraContent(message: CassandraMessage, { nameOf }: PacketContext): PacketContent {
  const rowOf = (state: { readonly address: Address }): Row => ({
    name: nameOf(state.address),
    ...pick(state, ['generation', 'version', 'heartbeat']),
  });
  const states = 'states' in message ? message.states : [];
  return {
    kind: message.type.toUpperCase(),
    fields: {},
    rows: ('digests' in message ? message.digests : states).map(rowOf),
    requests: 'requests' in message ? message.requests.map(rowOf) : [],
  };
}

function redisContent(message: RedisClusterMessage): PacketContent {
  const { type } = message;
  const { configEpoch, master, name, slots } = type === 'update' ? message.owner : message.header;
  const entries = ('entries' in message ? message.entries : []).map((entry) => ({
    ...pick(entry, ['name', 'status']),
    role: entry.isMaster ? 'master' : 'replica',
  }));
  return {
    kind: REDIS_KINDS[type] ?? type.toUpperCase(),
    fields: {
      currentEpoch: message.header.currentEpoch,
      ...(type === 'update' && { owner: name }),
      configEpoch,
      ...(master === undefined ? { role: 'master' } : { replicaOf: master }),
      slots: slotRanges(slots),
    },
    rows:
      'name' in message
        ? [{ name: message.name, status: type === 'fail' ? 'dead' : 'left' }]
        : entries,
  };
}

const REDIS_KINDS: Readonly<Record<string, string>> = {
  'vote-request': 'FAILOVER_AUTH_REQUEST',
  vote: 'FAILOVER_AUTH_ACK',
};

/** Texts of slot sets, because each frame would read 16,384 bits for each packet. */
const rangesOfSlots = new WeakMap<SlotSet, string>();

function slotRanges(slots: SlotSet): string {
  const known = rangesOfSlots.get(slots);
  if (known !== undefined) return known;
  const ranges: number[][] = [];
  for (const slot of slotsOf(slots)) {
    const last = ranges.at(-1);
    if (last?.at(-1) === slot - 1) last[1] = slot;
    else ranges.push([slot]);
  }
  const text = ranges.map((range) => range.join('-')).join(', ') || 'none';
  rangesOfSlots.set(slots, text);
  return text;
}

function fabricContent(message: FabricMessage): PacketContent {
  const items = [
    ...('items' in message ? message.items : []),
    ...('alive' in message ? message.alive : []),
    ...('blocks' in message ? message.blocks : []),
    ...('from' in message ? [message.from] : []),
  ];
  return {
    kind: message.type,
    fields: pick(message, ['height', 'name']),
    rows: items.map((item) =>
      item.type === 'alive'
        ? { name: item.name, heartbeat: item.number }
        : { height: item.height, value: item.text },
    ),
  };
}

/** Copies those of the fields that the source has. */
function pick(source: object, fields: readonly Field[]): Row {
  const present = fields.filter((field) => field in source);
  return Object.fromEntries(present.map((field) => [field, (source as Row)[field]]));
}
