import { counterName } from '../../cluster/counter-names.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterCounters } from '../../cluster/node-instance.ts';
import type { ResourceUsage, Status } from '../../core/index.ts';
import type { ProtocolCounters } from '../../membership/counters.ts';
import { samplesOf, type Metric, type Sample } from './metric.ts';

/** A cluster that this node has joined, with its counters. */
export interface JoinedCluster extends ClusterCounters {
  readonly cluster: Cluster;
}

export const MEMBERSHIP_METRICS: readonly Metric<JoinedCluster>[] = [
  {
    name: 'hearsay_members',
    type: 'gauge',
    help: 'Members that this node knows, itself included, by status.',
    labels: ['status'],
    read: ({ cluster }) => membersByStatus(cluster),
  },
  {
    name: 'hearsay_members_unsound',
    type: 'gauge',
    help: 'Live members that many others suspect again and again.',
    read: ({ cluster }) => [[cluster.members.where({}, { quality: 'unsound' }).length]],
  },
  {
    name: 'hearsay_members_checksum',
    type: 'gauge',
    help: 'Checksum of the live members. It is equal on nodes with the same member list.',
    read: ({ cluster }) => [[cluster.checksum]],
  },
  {
    name: 'hearsay_probes_total',
    type: 'counter',
    help: 'Pings of this node, by path. An indirect one asks another member to ping.',
    labels: ['path'],
    read: ({ protocol }) => probeSamples(protocol, 'sent'),
  },
  {
    name: 'hearsay_probe_replies_total',
    type: 'counter',
    help: 'Replies to these pings.',
    labels: ['path'],
    read: ({ protocol }) => probeSamples(protocol, 'answered'),
  },
  {
    name: 'hearsay_probe_failures_total',
    type: 'counter',
    help: 'Members that did not reply on any path, by result.',
    labels: ['reason'],
    read: ({ protocol }) => {
      const { silence, refused, gone } = protocol.probes.failed;
      return [
        [silence, 'timeout'],
        [refused, 'refused'],
        [gone, 'other-instance'],
      ];
    },
  },
  {
    name: 'hearsay_probe_round_trip_seconds',
    type: 'histogram',
    help: 'Round trips of direct pings.',
    read: ({ protocol }) => protocol.probes.roundTrips,
  },
  {
    name: 'hearsay_suspicions_total',
    type: 'counter',
    help: 'Suspicions of other members, by the node that reported them first.',
    labels: ['by'],
    read: ({ protocol: { suspicions } }) => [
      [suspicions.raised, 'this-node'],
      [suspicions.heard, 'others'],
    ],
  },
  {
    name: 'hearsay_suspicions_confirmed_total',
    type: 'counter',
    help: 'Further members that confirmed a suspicion.',
    read: ({ protocol }) => [[protocol.suspicions.confirmed]],
  },
  {
    name: 'hearsay_suspicions_refuted_total',
    type: 'counter',
    help: 'Suspicions that ended because the member was alive.',
    read: ({ protocol }) => [[protocol.suspicions.refuted]],
  },
  {
    name: 'hearsay_deaths_total',
    type: 'counter',
    help: 'Members declared dead, by the node that did it.',
    labels: ['by'],
    read: ({ protocol: { deaths } }) => [
      [deaths.declared, 'this-node'],
      [deaths.heard, 'others'],
    ],
  },
  {
    name: 'hearsay_deaths_wrong_total',
    type: 'counter',
    help: 'Members declared dead that were alive.',
    read: ({ protocol }) => [[protocol.deaths.wrong]],
  },
  {
    name: 'hearsay_deaths_postponed_total',
    type: 'counter',
    help: 'Deaths not declared in time, because this node itself was paused or cut off.',
    labels: ['reason'],
    read: ({ protocol: { held } }) => [
      [held.paused, 'paused'],
      [held.deaf, 'cut-off'],
    ],
  },
  {
    name: 'hearsay_refutations_total',
    type: 'counter',
    help: 'Suspicions of this node that it refuted.',
    read: ({ protocol }) => [[protocol.refutations]],
  },
  {
    name: 'hearsay_broadcasts_queued_total',
    type: 'counter',
    help: 'Member updates put into the broadcast queue.',
    read: ({ protocol }) => [[protocol.updates.queued]],
  },
  {
    name: 'hearsay_broadcasts_sent_total',
    type: 'counter',
    help: 'Member updates sent from the broadcast queue, once for each receiver.',
    read: ({ protocol }) => [[protocol.updates.sent]],
  },
  {
    name: 'hearsay_broadcasts_received_total',
    type: 'counter',
    help: 'Member updates received.',
    read: ({ protocol }) => [[protocol.updates.received]],
  },
  {
    name: 'hearsay_broadcasts_duplicate_total',
    type: 'counter',
    help: 'Received member updates that were known already.',
    read: ({ protocol: { updates } }) => [[updates.received - updates.applied]],
  },
  {
    name: 'hearsay_push_pulls_total',
    type: 'counter',
    help: 'Comparisons of the member list with another member, by result.',
    labels: ['result'],
    read: ({ protocol: { exchanges } }) => [
      [exchanges.equal, 'equal'],
      [exchanges.differing, 'different'],
    ],
  },
  {
    name: 'hearsay_events_published_total',
    type: 'counter',
    help: 'Events published by this node.',
    read: ({ protocol }) => [[protocol.events?.published ?? 0]],
  },
  {
    name: 'hearsay_events_delivered_total',
    type: 'counter',
    help: 'Events of other members that this node received.',
    read: ({ protocol }) => [[protocol.events?.delivered ?? 0]],
  },
  {
    name: 'hearsay_events_sent_total',
    type: 'counter',
    help: 'Events sent or forwarded, once for each receiver.',
    read: ({ protocol }) => [[protocol.events?.sent ?? 0]],
  },
  {
    name: 'hearsay_events_duplicate_total',
    type: 'counter',
    help: 'Events received again.',
    read: ({ protocol }) => [[protocol.events?.duplicates ?? 0]],
  },
  {
    name: 'hearsay_events_missed_total',
    type: 'counter',
    help: 'Gaps in the events of a publisher.',
    read: ({ protocol }) => [[protocol.events?.gaps ?? 0]],
  },
  {
    name: 'hearsay_queue_length',
    type: 'gauge',
    help: 'Items in queues and tables.',
    labels: ['queue'],
    read: ({ resources }) => usageSamples(resources, false, ({ count }) => count),
  },
  {
    name: 'hearsay_queue_length_max',
    type: 'gauge',
    help: 'Limits of these queues and tables.',
    labels: ['queue'],
    read: ({ resources }) => usageSamples(resources, false, ({ countMax }) => countMax),
  },
  {
    name: 'hearsay_buffer_bytes',
    type: 'gauge',
    help: 'Bytes of data in memory.',
    labels: ['buffer'],
    read: ({ resources }) => usageSamples(resources, true, ({ count }) => count),
  },
  {
    name: 'hearsay_buffer_max_bytes',
    type: 'gauge',
    help: 'Limits of these bytes.',
    labels: ['buffer'],
    read: ({ resources }) => usageSamples(resources, true, ({ countMax }) => countMax),
  },
  {
    name: 'hearsay_ignored_total',
    type: 'counter',
    help: 'Input that was over a limit, invalid or too late.',
    labels: ['of'],
    read: ({ cluster }) =>
      Object.entries(cluster.load.turnedAway).map(([what, count]) => [count, labelOf(what)]),
  },
];

function membersByStatus({ members }: Cluster): Sample[] {
  const counts: Record<Status, number> = { alive: 0, suspect: 0, dead: 0, left: 0, evicted: 0 };
  for (const { status } of members.all()) counts[status]++;
  return samplesOf(counts);
}

function probeSamples({ probes }: ProtocolCounters, count: 'sent' | 'answered'): Sample[] {
  return [
    [probes.direct[count], 'direct'],
    [probes.indirect[count], 'indirect'],
    [probes.stream[count], 'tcp'],
  ];
}

/** Bytes and items have different metrics, because sums of both would be meaningless. */
function usageSamples(
  resources: readonly ResourceUsage[],
  isBytes: boolean,
  read: (usage: ResourceUsage) => number,
): Sample[] {
  return resources
    .filter(({ what, countMax }) => countMax > 0 && what.startsWith(BYTES) === isBytes)
    .map((usage) => [read(usage), labelOf(usage.what)]);
}

/** `bytes of large values` becomes `large-values`. */
function labelOf(what: string): string {
  return counterName(what).replace(BYTES, '').replaceAll(' ', '-');
}

const BYTES = 'bytes of ';
