import type { Referee, RefereeRecord } from '../../cluster/options/referee.ts';

/** Returns a referee for the nodes of one test. Give all of them the same one. */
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
