import { findDesign } from '../../sim/scenario/find-design.ts';

/**
 * The names of each design. JSON and CSV have its key, texts for people its title. Commands and
 * files accept key, title and aliases.
 */
export const SYSTEM_NAMES = {
  hearsay: { title: 'hearsay', aliases: [] },
  serf: { title: 'Serf', aliases: ['consul', 'memberlist', 'nomad'] },
  cassandra: { title: 'Cassandra', aliases: [] },
  'redis-cluster': { title: 'Redis Cluster', aliases: ['redis'] },
  akka: { title: 'Akka', aliases: ['pekko'] },
  fabric: { title: 'Fabric', aliases: ['hyperledger-fabric'] },
  dynamo: { title: 'Dynamo', aliases: [] },
  heartbeat: { title: 'Heartbeat', aliases: ['textbook'] },
  rumor: { title: 'Rumor', aliases: [] },
} as const;

export type SystemKey = keyof typeof SYSTEM_NAMES;

export function systemKey(name: string): SystemKey | undefined {
  return findDesign(name, SYSTEM_NAMES) as SystemKey | undefined;
}

/** The name that tables and charts show. */
export function systemTitle(name: string): string {
  const key = systemKey(name);
  return key === undefined ? name : SYSTEM_NAMES[key].title;
}
