import { z } from 'zod';
import { parseOptions } from '../../cluster/options/options-schema.ts';
import {
  checkedText,
  checkedTextSetting,
  choiceSetting,
  durationSetting,
  listSetting,
  settingsObject,
  textSetting,
} from '../../cluster/options/setting-schema.ts';
import { UsageError, formatAddress, parseHostPort } from '../../core/index.ts';
import { ClusterObserver } from './cluster-observer.ts';
import type { MemberReader } from './member-reader.ts';
import type { ReaderOptions } from './reader-options.ts';
import { OBSERVED_SYSTEMS, type ObservedSystem, type ObserveOptions } from './observe-options.ts';
import { tlsConnectionOptions, tlsSetting } from './observe-tls.ts';
import { keysSetting } from '../serf/live/encryption.ts';

/**
 * Reads the member list of another system's cluster and watches it for changes. The cluster doesn't
 * see the observer as a member.
 *
 * Rejects with a {@link HearsayError} if no node responds.
 */
export async function observeCluster(given: ObserveOptions): Promise<ClusterObserver> {
  const { system, intervalMs = 1000, ...options } = checkOptions(given);
  const openReader = await READERS[system]();
  const reader = openReader(options);
  try {
    return new ClusterObserver(reader, await reader.read(), intervalMs);
  } catch (error) {
    reader.close();
    throw error;
  }
}

type OpenReader = (options: ReaderOptions) => MemberReader;

/** Loaded at their first use, because most programs observe no other system. */
const READERS: Readonly<Record<ObservedSystem, () => Promise<OpenReader>>> = {
  serf: async () => (await import('../serf/live/read-members.ts')).readSerf,
  'redis-cluster': async () =>
    (await import('../redis-cluster/live/read-members.ts')).readRedisCluster,
  cassandra: async () => (await import('../cassandra/live/read-members.ts')).readCassandra,
};

const PORTS: Readonly<Record<ObservedSystem, number>> = {
  serf: 7946,
  'redis-cluster': 6379,
  cassandra: 7000,
};

/** Options that only some systems have. */
const SYSTEM_OPTIONS = {
  advertise: ['cassandra'],
  cluster: ['serf', 'cassandra'],
  key: ['serf'],
  password: ['redis-cluster'],
  username: ['redis-cluster'],
} as const satisfies Partial<Record<keyof ObserveOptions, readonly ObservedSystem[]>>;

type CheckedObserveOptions = ReaderOptions & {
  readonly system: ObservedSystem;
  readonly intervalMs: number | undefined;
};

/** @throws UsageError BAD_OPTION */
function checkOptions(given: ObserveOptions): CheckedObserveOptions {
  const options = parseOptions(schema, given);
  const { system, nodes = [], key = [], cluster, advertise, timeoutMs = 5000 } = options;
  if (system === undefined) {
    throw new UsageError('BAD_OPTION', `system: expected one of ${OBSERVED_SYSTEMS.join(', ')}`);
  }
  for (const [option, systems] of Object.entries(SYSTEM_OPTIONS)) {
    const isGiven = options[option as keyof typeof SYSTEM_OPTIONS] !== undefined;
    if (isGiven && !systems.some((one) => one === system))
      throw new UsageError('BAD_OPTION', `${option}: only applies to ${systems.join(' and ')}`);
  }
  const places = nodes.flatMap((text) => parseHostPort(text, PORTS[system]) ?? []);
  if (places.length === 0) {
    throw new UsageError('BAD_OPTION', 'nodes: specify a cluster node, such as 10.0.0.4');
  }
  const { username, password, intervalMs } = options;
  if (username !== undefined && password === undefined) {
    throw new UsageError('BAD_OPTION', 'password: required if you set `username`');
  }
  const tls = options.tls && tlsConnectionOptions(options.tls);
  const login = { username, password, tls };
  return { system, nodes: places, keys: key, cluster, ...login, advertise, intervalMs, timeoutMs };
}

const nodeSchema = checkedText(
  (text) => (parseHostPort(text, 1)?.port ?? 0) > 0,
  'host:port, such as 10.0.0.4:7946',
);
const DAY_MS = 86_400_000;

/** Accepts an IP address with or without a port. */
function isIpAddress(text: string): boolean {
  return formatAddress(parseHostPort(text, 0)?.host ?? '', 1) !== undefined;
}

const schema = z.lazy(() =>
  settingsObject({
    system: choiceSetting(OBSERVED_SYSTEMS),
    nodes: listSetting(nodeSchema),
    key: keysSetting,
    cluster: textSetting,
    username: textSetting,
    password: z.string('expected a string').optional(), // Never prints the value.
    tls: tlsSetting,
    advertise: checkedTextSetting(isIpAddress, 'an IP address, such as 10.0.0.4 or 10.0.0.4:7100'),
    intervalMs: durationSetting(100, DAY_MS),
    timeoutMs: durationSetting(10, DAY_MS),
  }),
);
