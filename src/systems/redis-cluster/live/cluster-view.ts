import { type Status, parseHostPort, type HostPort } from '../../../core/index.ts';
import { placeText } from '../../observe/tcp-exchange.ts';

/** Member list of one node. Each node of a Redis Cluster has its own. */
export interface ClusterView {
  /** ID of the node that sent this list. */
  readonly from: string;
  readonly nodes: ReadonlyMap<string, ListedNode>;
}

export interface ListedNode {
  readonly id: string;
  /** Undefined if the sender of the list does not know it. */
  readonly place: HostPort | undefined;
  /** Empty if the node announces none. */
  readonly hostName: string;
  readonly status: Status;
  readonly isMaster: boolean;
  /** ID of the master of a replica. Otherwise `-`. */
  readonly master: string;
  /** Configuration epoch: the newest one decides about the owner of a slot. */
  readonly epoch: number;
  /** Such as `0-5460`, or `[93->-ID]` and `[77-<-ID]` for a slot that moves to or from a node. */
  readonly slots: readonly string[];
}

/**
 * Parses the reply to `CLUSTER NODES` of Redis 3 to Valkey 9. Returns undefined for other text.
 *
 * @param askedAt address of the node that sent it. A node that never met another one does not know
 *   its own.
 */
export function parseClusterView(text: string, askedAt: HostPort): ClusterView | undefined {
  const nodes = new Map<string, ListedNode>();
  let from: string | undefined;
  for (const line of text.split('\n')) {
    if (line === '') continue;
    const fields = LINE.exec(line)?.groups as Fields | undefined;
    if (fields === undefined) return undefined;
    const flags = fields.flags.split(',');
    // A node that was just introduced has a temporary ID. It gets its own one, or disappears.
    if (flags.includes('handshake')) continue;
    const isSender = flags.includes('myself');
    if (isSender) from = fields.id;
    const [address = '', hostName = ''] = fields.address.split(',');
    nodes.set(fields.id, {
      id: fields.id,
      place: parsePlace(address) ?? (isSender ? askedAt : undefined),
      hostName,
      status: statusOf(flags),
      isMaster: flags.includes('master'),
      master: fields.master,
      epoch: Number(fields.epoch),
      slots: fields.slots === '' ? [] : fields.slots.trimStart().split(' '),
    });
  }
  return from === undefined ? undefined : { from, nodes };
}

interface Fields {
  readonly id: string;
  readonly address: string;
  readonly flags: string;
  readonly master: string;
  readonly epoch: string;
  readonly slots: string;
}

/** The numbers before the epoch are the times of the last ping and pong. */
const LINE = new RegExp(
  '^(?<id>[0-9a-f]{40}) (?<address>\\S+) (?<flags>\\S+) (?<master>[0-9a-f]{40}|-)' +
    ' \\d+ \\d+ (?<epoch>\\d{1,20}) (?:dis)?connected' +
    '(?<slots>(?: (?:\\d{1,5}(?:-\\d{1,5})?|\\[\\d{1,5}-[<>]-[0-9a-f]{40}\\]))*)$',
);

/** Parses `ip:port`, or `ip:port@busport` since Redis 4. An IPv6 address has no brackets. */
function parsePlace(text: string): HostPort | undefined {
  const [, host = '', port = ''] = /^(.*):(\d{1,5})(?:@\d+)?$/.exec(text) ?? [];
  const place = parseHostPort(placeText({ host, port: Number(port) }));
  return place?.port === 0 ? undefined : place;
}

function statusOf(flags: readonly string[]): Status {
  // `noaddr`: another node answers at its last address. Redis never marks it as failed.
  if (flags.includes('fail') || flags.includes('noaddr')) return 'dead';
  return flags.includes('fail?') ? 'suspect' : 'alive';
}

/** Node to ask. */
export interface Contact {
  readonly to: HostPort;
  /** Name that it announces, or an empty text. */
  readonly hostName: string;
  /** Undefined: any node may answer. */
  readonly id?: string;
}

/** Returns all listed nodes in a fixed order, masters first. */
export function contactsOf(views: readonly ClusterView[]): Contact[] {
  const nodes = new Map(views.flatMap((view) => [...view.nodes]));
  return [...nodes.values()]
    .sort((a, b) => Number(b.isMaster) - Number(a.isMaster) || (a.id < b.id ? -1 : 1))
    .flatMap(({ place: to, hostName, id }) => (to === undefined ? [] : [{ to, hostName, id }]));
}
