import type { Referee, RefereeRecord } from '../../cluster/options/referee.ts';

/**
 * Creates an in-memory referee for one test. Pass the same instance to all of its nodes.
 *
 * @example
 * const referee = memoryReferee();
 * for (const name of ['a', 'b']) world.start(name, (io) => io.joinCluster({ referee }));
 */
export function memoryReferee(): Referee {
  const records = new Map<string, RefereeRecord>();
  let writes = 0;
  return {
    read: async ({ cluster }) => ({ record: records.get(cluster) }),
    async replace({ cluster, version, text }) {
      if (records.get(cluster)?.version !== version) return { record: undefined };
      records.set(cluster, { text, version: `${++writes}` });
      return { record: records.get(cluster) };
    },
  };
}
