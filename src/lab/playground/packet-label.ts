/** Names a message of any design by its type, and by the gravest thing that it says of a member. */
import type { MembershipMessage } from '../../membership/messages.ts';
import type { CassandraMessage } from '../../systems/cassandra/messages.ts';
import type { FabricMessage } from '../../systems/fabric/messages.ts';
import type { HeartbeatMessage } from '../../systems/heartbeat/messages.ts';
import type { RedisClusterMessage } from '../../systems/redis-cluster/messages.ts';
import type { RumorMessage } from '../../systems/rumor/messages.ts';
import type { SerfMessage } from '../../systems/serf/messages.ts';

export interface PacketLabel {
  /** Such as `ping`, or `gossip: n3 suspect`. */
  readonly label: string;
  readonly tells: 'news' | (typeof GRAVEST_FIRST)[number] | undefined;
}

type Message =
  | MembershipMessage
  | CassandraMessage
  | FabricMessage
  | HeartbeatMessage
  | RedisClusterMessage
  | RumorMessage
  | SerfMessage;

const GRAVEST_FIRST = ['dead', 'suspect', 'alive'] as const;

export function packetLabel(sent: object): PacketLabel {
  const message = sent as Message;
  if (message.type === 'rumor') return { label: 'news', tells: 'news' };
  const kind = kindOf(message);
  const claims = claimsOf(message);
  for (const tells of GRAVEST_FIRST) {
    const [first, ...more] = claims.filter(({ status }) => status === tells);
    if (first === undefined) continue;
    const others = more.length === 0 ? '' : ` +${more.length}`;
    return { label: `${kind}: ${first.name}${others} ${tells}`, tells };
  }
  return { label: kind, tells: undefined };
}

/** The textbook protocol has one type of message for its list and for a request. */
function kindOf(message: Message): string {
  if (message.type !== 'gossip' || !('entries' in message)) return message.type;
  if (!message.wantsReply) return 'list';
  return message.entries.length === 1 ? 'pull' : 'list + pull';
}

/** Changes of members. In a list of members, those that are alive are no news. */
function claimsOf(message: Message): readonly { readonly name: string; readonly status: string }[] {
  if (message.type === 'fail') return [{ name: message.name, status: 'dead' }];
  if ('entries' in message) return message.entries.filter(({ status }) => status !== 'alive');
  if (!('updates' in message)) return [];
  return message.updates.map((update) =>
    'info' in update
      ? { name: update.info.name, status: update.status }
      : { name: update.name, status: update.type },
  );
}
