import { listZones } from '../../cluster/list-zones.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { grantInfo } from '../identity/grant-text.ts';
import type { LiveCluster } from '../live-cluster.ts';
import { version } from '../version.ts';
import { samplesByName, samplesOf, metrics } from './metric.ts';
import { TROUBLES } from '../../cluster/trouble-causes.ts';

/** What only an agent has. */
export interface AgentFacts {
  readonly commands?: Readonly<Record<string, number>>;
  readonly httpsExpiresMs?: number | undefined;
}

interface MeasuredNode extends AgentFacts {
  readonly cluster: Cluster;
  readonly live: LiveCluster;
}

export function isJoined({ phase }: Cluster): boolean {
  return phase === 'running' || phase === 'leaving';
}

/** Metrics that exist before the node has joined a cluster. */
export const NODE_METRICS = metrics<MeasuredNode>({
  hearsay_node_info: {
    help: 'Always 1. The labels describe this node.',
    labels: ['name', 'cluster', 'version'],
    read: ({ live: { options } }) => [[1, options.name, options.cluster, version]],
  },
  hearsay_node_joined: {
    help: '1 if this node is in its cluster, 0 while it is joining or leaving.',
    read: ({ cluster }) => (cluster.phase === 'running' ? 1 : 0),
  },
  hearsay_node_ready: {
    help: '1 if this node is in its cluster and ready to work.',
    read: ({ cluster }) => (cluster.isReady ? 1 : 0),
  },
  hearsay_node_trouble: {
    help: '1 while this node has the problem named by the cause label.',
    labels: ['cause'],
    read: ({ cluster: { troubles } }) =>
      Object.keys(TROUBLES).map((cause) => [
        troubles.some((one) => one.cause === cause) ? 1 : 0,
        cause,
      ]),
  },
  hearsay_processes_missing: {
    help: 'Running processes that this node does not see as live. Rises briefly when one starts.',
    read: ({ live }) => live.missing.length,
  },
  hearsay_health_score: {
    help: 'Local health of this node, from 0 (healthy) to 8 (slow or cut off).',
    read: ({ cluster }) => (isJoined(cluster) ? cluster.health : 0),
  },
  hearsay_data_dir_writable: {
    help: '0 if the data directory cannot be written. Absent without a data directory.',
    read: ({ live: { dataDir } }) => (dataDir ? Number(!dataDir.info.blocked) : []),
  },
  hearsay_data_dir_bytes: {
    help: 'Size of the data directory.',
    read: ({ live: { dataDir } }) =>
      dataDir ? dataDir.info.logBytes + dataDir.info.valueBytes : [],
  },
  hearsay_identity_info: {
    help: 'Always 1. Absent without a signed identity.',
    labels: ['public_key'],
    read: ({ live: { credentials } }) =>
      credentials.grant ? [[1, grantInfo(credentials.grant).publicKey]] : [],
  },
  hearsay_certificate_expiry_timestamp_seconds: {
    help: 'Unix time when a certificate or its CA expires, by kind: identity, tls or https.',
    labels: ['kind'],
    read: ({ live, httpsExpiresMs: https }) => {
      const { grant, tls } = live.credentials;
      const endsMs = { identity: grant && grantInfo(grant).expires, tls: tls?.expiresMs, https };
      return Object.entries(endsMs).flatMap(([kind, ms]) => (ms ? [[ms / 1000, kind]] : []));
    },
  },
  hearsay_commands_total: {
    help: 'Finished --on commands, by result.',
    labels: ['result'],
    read: ({ commands = {} }) => samplesOf(commands),
  },
  hearsay_zone_members: {
    help: 'Live members per zone, for up to 64 zones; 0 for a lost zone. Absent if zones are off.',
    labels: ['zone'],
    read: ({ cluster, live: { options } }) => {
      if (options.tuning.zones !== true) return [];
      const { tags } = isJoined(cluster) ? cluster.self : options;
      const { zones } = listZones(cluster, tags['zone'] ?? null);
      return samplesByName(zones.map(({ name, members }) => [name, members]));
    },
  },
});

/** Metrics of the process, with the names that Prometheus clients use. */
export const PROCESS_METRICS = metrics<NodeJS.Process>({
  process_cpu_seconds_total: {
    help: 'CPU time of this process.',
    read: (process) => {
      const { system, user } = process.cpuUsage();
      return (system + user) / 1e6;
    },
  },
  process_resident_memory_bytes: {
    help: 'Resident memory of this process (RSS).',
    read: (process) => process.memoryUsage.rss(),
  },
  process_start_time_seconds: {
    help: 'Start time of this process as a Unix timestamp.',
    read: () => performance.timeOrigin / 1000,
  },
  nodejs_heap_size_used_bytes: {
    help: 'JavaScript heap in use.',
    read: (process) => process.memoryUsage().heapUsed,
  },
});
