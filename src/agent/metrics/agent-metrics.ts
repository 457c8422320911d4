import { printable } from '../../cluster/events/printable.ts';
import type { AgentInfo } from '../client/agent-info.ts';
import { samplesOf, type Metric } from './metric.ts';

/** Metrics of the agent. They exist before it has joined a cluster. */
export const AGENT_METRICS: readonly Metric<AgentInfo>[] = [
  {
    name: 'hearsay_node_info',
    type: 'gauge',
    help: 'Always 1. The labels describe this node.',
    labels: ['name', 'cluster', 'version'],
    read: ({ name, cluster, version }) => [[1, name, cluster, version]],
  },
  {
    name: 'hearsay_node_joined',
    type: 'gauge',
    help: '1 if this node is in its cluster, 0 while it joins or leaves.',
    read: ({ phase }) => [[phase === 'running' ? 1 : 0]],
  },
  {
    name: 'hearsay_health_score',
    type: 'gauge',
    help: 'Local health of this node, from 0 (healthy) to 8 (slow or cut off).',
    read: ({ health }) => [[health]],
  },
  {
    name: 'hearsay_data_dir_writable',
    type: 'gauge',
    help: '0 if the data directory cannot be written. Absent without a data directory.',
    read: ({ dataDir }) => (dataDir === null ? [] : [[dataDir.blocked ? 0 : 1]]),
  },
  {
    name: 'hearsay_data_dir_bytes',
    type: 'gauge',
    help: 'Size of the data directory.',
    read: ({ dataDir }) => (dataDir === null ? [] : [[dataDir.logBytes + dataDir.valueBytes]]),
  },
  {
    name: 'hearsay_identity_info',
    type: 'gauge',
    help: 'Always 1. Absent without a signed identity.',
    labels: ['public_key'],
    read: ({ identity }) => (identity ? [[1, identity.publicKey]] : []),
  },
  {
    name: 'hearsay_certificate_expiry_timestamp_seconds',
    type: 'gauge',
    help: 'End of the certificates of this node, in seconds since 1970: identity, tls.',
    labels: ['kind'],
    read: (info) =>
      (['identity', 'tls'] as const).flatMap((kind) => {
        const expires = info[kind]?.expires;
        return expires ? [[expires / 1000, kind]] : [];
      }),
  },
  {
    name: 'hearsay_commands_total',
    type: 'counter',
    help: 'Commands of the option --on that have ended, by result.',
    labels: ['result'],
    read: ({ handlers }) => samplesOf({ ...handlers }),
  },
  {
    name: 'hearsay_zone_members',
    type: 'gauge',
    help: 'Live members of at most 64 zones; 0 for a lost zone. Absent if zones are off.',
    labels: ['zone'],
    read: ({ zones }) => {
      // Two names can have the same printable form, and a series must not appear twice.
      const counts = new Map<string, number>();
      for (const { name, members } of zones ?? []) {
        const label = printable(name);
        counts.set(label, (counts.get(label) ?? 0) + members);
      }
      return [...counts].map(([label, count]) => [count, label]);
    },
  },
];
