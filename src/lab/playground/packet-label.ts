/** Names a packet by its type, and by the gravest thing that it tells. */
import type { PacketContent } from './packet-content.ts';
import { termOf, type Wording } from './packet-words.ts';

export interface PacketLabel {
  /** Such as `ping`, `push x=42 v2` or `PONG: n3 PFAIL`. */
  readonly label: string;
  readonly tells: 'news' | (typeof GRAVEST_FIRST)[number] | undefined;
}

const GRAVEST_FIRST = ['dead', 'suspect', 'alive'] as const;
/** Characters of key and value with which a label still fits between the nodes. */
const PAIR_LENGTH_MAX = 14;

export function packetLabel(
  { kind, requests, rows }: PacketContent,
  wording: Wording,
): PacketLabel {
  const type = termOf(kind, wording);
  const [record, request] = [rows[0], requests?.[0]];
  if (record?.key !== undefined) {
    const pair = `${record.key}=${record.value}`;
    const short = pair.length > PAIR_LENGTH_MAX ? `${pair.slice(0, PAIR_LENGTH_MAX)}…` : pair;
    const version = typeof record.version === 'number' ? ` v${record.version}` : '';
    return { label: `${type} ${short}${version}${rows.length > 1 ? ', …' : ''}`, tells: 'news' };
  }
  if (request?.key !== undefined)
    return { label: `${type} ${request.key} v${request.held}`, tells: undefined };
  // In a list of members, those that are alive are no news.
  const isList = ['heartbeat', 'redis-cluster'].includes(wording.design) || kind === 'push-pull';
  for (const tells of GRAVEST_FIRST) {
    const [first, ...more] = rows.filter(({ status }) => status === tells);
    if (first === undefined || (isList && tells === 'alive')) continue;
    const others = more.length === 0 ? '' : ` +${more.length}`;
    const status = termOf(tells, wording);
    return {
      label: `${type}: ${first.name}${others}${status === type ? '' : ` ${status}`}`,
      tells,
    };
  }
  return { label: type, tells: undefined };
}
