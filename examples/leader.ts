/**
 * Leader election without messages: the leader is the live member with the first name.
 *
 * The first version has a bug. `test/sim/leader.long.test.ts` finds it in simulated clusters with
 * random faults.
 */
import type { Cluster, Io } from 'hearsay';

export interface LeaderOptions {
  /** Addresses of members to join. Empty for the first node. */
  readonly seeds: readonly string[];
  /** Called with the leader after each election. */
  readonly chosen: (leader: string) => void;
}

/** Elects again when a member joins, fails or leaves. */
export async function hastyLeader(io: Io, { seeds, chosen }: LeaderOptions): Promise<void> {
  const cluster = await io.joinCluster({ name: io.name, seeds, retry: true });
  const choose = (): void => chosen(leaderOf(cluster));
  cluster.on('member-joined', choose);
  cluster.on('member-failed', choose);
  cluster.on('member-left', choose);
  choose();
}

/**
 * Elects again after every event of a member. The first version ignores `member-rejoined`: a member
 * can return after a restart or a partition.
 */
export async function leader(io: Io, { seeds, chosen }: LeaderOptions): Promise<void> {
  const cluster = await io.joinCluster({ name: io.name, seeds, retry: true });
  const events = cluster.events();
  chosen(leaderOf(cluster));
  for await (const { type } of events) if (type.startsWith('member-')) chosen(leaderOf(cluster));
}

function leaderOf(cluster: Cluster): string {
  const names = [...cluster.members].map(({ name }) => name);
  return names.sort()[0] ?? cluster.name;
}
