import { messageName } from '../../cluster/counter-names.ts';
import { REJECTION_REASONS } from '../../cluster/joining/rejection-text.ts';
import type { HostCounters, MessageCounts } from '../../core/index.ts';
import { samplesOf, metrics, type Sample } from './metric.ts';

/** Traffic of this node. `in` is received, `out` is sent. */
export const NETWORK_METRICS = metrics<HostCounters>({
  hearsay_network_bytes_total: {
    help: 'Bytes sent and received, excluding IP, UDP and TCP headers.',
    labels: ['direction', 'transport'],
    read: (counters) => [
      [counters.packetBytesIn, 'in', 'udp'],
      [counters.packetBytesOut, 'out', 'udp'],
      [counters.streamBytesIn, 'in', 'tcp'],
      [counters.streamBytesOut, 'out', 'tcp'],
    ],
  },
  hearsay_packets_total: {
    help: 'UDP packets by kind. All but "message" are used to identify the node at an address.',
    labels: ['direction', 'kind'],
    read: ({ packetsIn, packetsOut }) => [
      ...inDirection('in', samplesOf({ ...packetsIn })),
      ...inDirection('out', samplesOf({ ...packetsOut })),
    ],
  },
  hearsay_messages_total: {
    help: 'Messages by type, over UDP and TCP.',
    labels: ['direction', 'type'],
    read: (counters) => messageSamples(counters, (counts) => counts.packets + counts.streamed),
  },
  hearsay_message_bytes_total: {
    help: 'Message bytes by type, excluding envelopes and encryption.',
    labels: ['direction', 'type'],
    read: (counters) => messageSamples(counters, bytesOf),
  },
  hearsay_sync_bytes_total: {
    help: 'Anti-entropy traffic: bytes used to compare and repair members, state and events.',
    labels: ['direction', 'of'],
    read: ({ messagesIn, messagesOut }) =>
      Object.entries(SYNC_MESSAGES).flatMap(([what, types]) => [
        [bytesOfTypes(messagesIn, types), 'in', what],
        [bytesOfTypes(messagesOut, types), 'out', what],
      ]),
  },
  hearsay_connections_total: {
    help: 'TCP connections opened to or from other members.',
    labels: ['direction'],
    read: ({ accepts, dialsOpened }) => samplesOf({ in: accepts, out: dialsOpened }),
  },
  hearsay_connection_failures_total: {
    help: 'TCP connections that this node could not open, by reason.',
    labels: ['reason'],
    read: ({ dialsFailed }) => samplesOf(dialsFailed),
  },
  hearsay_connection_troubles_total: {
    help: 'TCP connections that this node replaced, abandoned or did not dial, by reason.',
    labels: ['reason'],
    read: ({ streamTroubles }) => samplesOf(streamTroubles),
  },
  hearsay_packets_dropped_total: {
    help: 'Packets that this node did not send, by reason.',
    labels: ['reason'],
    read: ({ heldDropped, packetsDropped, packetsImpaired, unroutable }) => [
      [packetsDropped, 'queue-full'],
      [heldDropped, 'no-hello-reply'],
      [unroutable, 'no-route'],
      [packetsImpaired, 'impairments'],
    ],
  },
  hearsay_input_rejected_total: {
    help: 'Rejected packets, frames and connections, by reason (see docs/guide/security.md).',
    labels: ['reason'],
    read: ({ rejected }) => samplesOf({ ...NOTHING_REJECTED, ...rejected }),
  },
  hearsay_event_loop_delay_seconds: {
    help: 'Event loop delay, measured by how late timers ran.',
    durations: ({ loopDelays }) => loopDelays,
  },
  hearsay_timers_late_total: {
    help: 'Timers that ran more than 20 ms late: the process was paused or short of CPU.',
    read: ({ timersLate }) => timersLate,
  },
});

/** With a 0 for each reason, `rate()` includes the first rejection. */
const NOTHING_REJECTED = Object.fromEntries(REJECTION_REASONS.map((reason) => [reason, 0]));

function inDirection(direction: 'in' | 'out', samples: readonly Sample[]): Sample[] {
  return samples.map(([value, ...labels]) => [value, direction, ...labels]);
}

function messageSamples(
  { messagesIn, messagesOut }: HostCounters,
  read: (counts: MessageCounts) => number,
): Sample[] {
  const samplesFor = (messages: HostCounters['messagesIn']): Sample[] =>
    Object.entries(messages).map(([type, counts]) => [read(counts), messageName(type)]);
  return [
    ...inDirection('in', samplesFor(messagesIn)),
    ...inDirection('out', samplesFor(messagesOut)),
  ];
}

function bytesOf({ packetBytes, streamedBytes }: MessageCounts): number {
  return packetBytes + streamedBytes;
}

function bytesOfTypes(messages: HostCounters['messagesIn'], types: readonly string[]): number {
  return types.reduce((sum, type) => sum + (messages[type] ? bytesOf(messages[type]) : 0), 0);
}

const SYNC_MESSAGES: Readonly<Record<string, readonly string[]>> = {
  members: [
    'sync',
    'page',
    'digest',
    'digest-want',
    'bucket-checksums',
    'bucket-digest',
    'join-digest',
    'wave-offer',
    'wave',
  ],
  state: ['data-compare', 'data-agree', 'data-symbols', 'data-ask', 'data-page'],
  events: ['topic-digest', 'topic-want', 'topic-page'],
};
