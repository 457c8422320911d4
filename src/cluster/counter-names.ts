/** Readable names of counters and messages. Metric labels derive from them, so keep them stable. */

/** `packetsDropped` becomes `packets dropped`, unless the key has a name of its own. */
export function counterName(key: string): string {
  return (
    COUNTER_NAMES[key] ??
    key.replaceAll('-', ' ').replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
  );
}

/** `1 publisher`, `2 publishers`, `1 by other members`. */
export function counterText(count: number, key: string): string {
  const name = counterName(key);
  const singular = name.replace(FIRST_PLURAL, (_, stem, end) => stem + (end === 'ies' ? 'y' : ''));
  return `${count} ${count === 1 ? singular : name}`;
}

/** Names such as `by this node` have no plural. */
const FIRST_PLURAL = /^(?!by |because )(.*?)(ies|(?<=ch)es|s)\b/;

export function messageName(type: string): string {
  return MESSAGE_NAMES[type] ?? type;
}

const COUNTER_NAMES: Readonly<Record<string, string>> = {
  // Membership.
  certificates: 'tombstones',
  hot: 'queued updates',
  relays: 'indirect pings for others',
  exchanges: 'push-pulls',
  raised: 'by this node',
  heard: 'by other members',
  declared: 'by this node',
  wrong: 'wrong (it was alive)',
  paused: 'because this node was paused',
  deaf: 'because this node was cut off',
  asked: 'requested',
  silence: 'without reply',
  gone: 'to another instance',
  local: 'local errors',
  // State and map.
  'data-departed': 'entries of departed members',
  'data-departed-members': 'states of departed members',
  'data-mail-dropped': 'backlogs of writes for slow members',
  'values-overdue': 'stalled transfers of large values',
  // Sockets and commands.
  packetsDropped: 'with a full queue',
  heldDropped: 'without a hello reply',
  unroutable: 'without a route',
  misdirected: 'for an earlier instance',
  done: 'succeeded',
  hung: 'timed out',
  flooded: 'with too much output',
  dropped: 'not started',
};

const MESSAGE_NAMES: Readonly<Record<string, string>> = {
  sync: 'push-pull-request',
  page: 'push-pull-state',
  admit: 'join-reply',
  probe: 'stream-ping',
  want: 'chunk-request',
  lack: 'chunk-unavailable',
  'data-gossip': 'state-gossip',
  'data-compare': 'state-checksum',
  'data-agree': 'state-equal',
  'data-symbols': 'state-symbols',
  'data-ask': 'state-request',
  'data-page': 'state-entries',
  'data-ahead': 'state-clock-skew',
  'data-word': 'state-version',
  'topic-flow': 'topic-events',
  'topic-want': 'topic-fetch',
  'topic-page': 'topic-fetch-reply',
  'topic-doubt': 'topic-range-request',
  'topic-word': 'topic-range',
  'query-receipt': 'query-ack',
};
