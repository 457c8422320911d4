/** Readable names of counters and messages. The JSON of an agent keeps the keys of release 0.1. */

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
  admissions: 'join requests',
  told: 'buffered updates',
  dialled: 'recent connections',
  starts: 'updates dated in the future',
  exchanges: 'push-pulls',
  readings: 'incomplete push-pulls',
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
  'bytes of data': 'bytes of state and map',
  'writes that wait': 'waiting writes',
  'bytes of state to tell': 'bytes of queued state',
  'bytes of the map to tell': 'bytes of queued map entries',
  'comparisons asked for': 'syncs',
  'comparisons answered': 'syncs for others',
  'keys being compared': 'keys in syncs',
  'members served large values': 'members fetching large values',
  comparisons: 'syncs',
  'data-symbols': 'invalid syncs',
  'data-readings': 'incomplete syncs',
  'data-departed': 'entries of departed members',
  'data-departed-members': 'states of departed members',
  'data-not-told': 'queued entries',
  'data-writes': 'waiting writes',
  'values-no-room': 'large values',
  'data-mail-dropped': 'backlogs of writes for slow members',
  'values-overdue': 'stalled transfers of large values',
  'values-busy': 'fetches of large values',
  'values-strangers': 'fetches by non-members',
  'chunks-false': 'invalid chunks',
  'chunks-unasked': 'unrequested chunks',
  // Events and queries.
  links: 'event links',
  'members asked for a link': 'requested event links',
  'origins of events': 'publishers',
  wants: 'event fetches',
  eventBacklogs: 'event backlogs',
  largeEvents: 'large events',
  publishCalls: 'publish calls',
  'queries of its own': 'own queries',
  'queries to be answered': 'unanswered queries',
  'queries on their way': 'forwarded queries',
  strayAnswers: 'answers to finished queries',
  queriesOfStrangers: 'queries from non-members',
  copiesOfQueries: 'query copies',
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
