/**
 * Uses each feature between all members. The functions use only their arguments, so they also run
 * in the process of a kernel test.
 */
import type { Cluster } from '../../src/entries/hearsay.ts';

/** A member, and what a test keeps at it from one function to the next. */
export interface MemberScope {
  readonly cluster: Cluster;
  readonly kept: Record<string, unknown>;
}

export interface Round {
  /** Differs between the rounds of one cluster. */
  readonly id: string;
  readonly names: readonly string[];
  /** Length of the values, each of which is used once. */
  readonly sizes: readonly number[];
}

/** Call it once at each member, before the first round. */
export function listenToAll({ cluster, kept }: MemberScope): void {
  cluster.answer('same', ({ payload }) => payload);
  cluster.receive('same', ({ payload }) => payload);
  cluster.topic<string>('all').on(({ origin, value = '' }) => {
    kept[`${origin}/${value.trim()}`] = value.length;
  });
}

/** Rejects if a call fails, or has a wrong result. */
export async function useAll({ cluster }: MemberScope, { id, names, sizes }: Round): Promise<void> {
  const replicas = names.length - 1;
  for (const size of sizes) {
    const value = `${id}/${size}`.padEnd(size);
    const key = `${cluster.name}/${id}/${size}`.padEnd(256, '-');
    cluster.state.set(key, value);
    await cluster.topic('all').publish(value);
    await cluster.map.set(key, value, { replicas });
    const echoes = await Promise.all(names.map(async (to) => cluster.send(to, 'same', value)));
    for await (const answer of cluster.query<string>('same', value.slice(0, 1020))) {
      echoes.push(String(answer.value).padEnd(size));
    }
    const count = echoes.filter((echo) => echo === value).length;
    if (count !== 2 * names.length) throw new Error(`${count} replies of ${size} bytes`);
  }
  const job = { due: cluster.wallMs, voters: names };
  const result = await cluster.runOnce(`${cluster.name}/${id}`.padEnd(256, '-'), job, () => {});
  if (result !== 'ran') throw new Error(`the job ended with ${result}`);
}

/** Lists the writes and events of a round that have not arrived. */
export function missingOf({ cluster, kept }: MemberScope, { id, names, sizes }: Round): string[] {
  return names.flatMap((name) =>
    sizes.flatMap((size) => {
      const what = `${name}/${id}/${size}`;
      const key = what.padEnd(256, '-');
      const arrived = {
        event: kept[what] === size,
        map: cluster.map.get<string>(key)?.length === size,
        state: cluster.everywhere.find<string>(key, (v) => v.length === size).length === 1,
      };
      return Object.entries(arrived).flatMap(([kind, is]) => (is ? [] : [`${kind} ${what}`]));
    }),
  );
}
