/** What each member of a packed fleet does, on real sockets and in the simulator. */
import type { Cluster, Member } from '../../src/entries/hearsay.ts';
import { IS_LISTED_AFTER, memberOf, versionOf } from './views.ts';

/** Two on each side of the partition. The seed has another one to itself. */
export const PACKED_PROCESSES = 4;
/** All members start within this time, whatever their number and however busy the cores are. */
export const START_SPREAD_MS = 2500;

export function startDelayMsOf(member: number, size: number): number {
  return Math.round((START_SPREAD_MS * (member - 1)) / (size - 1));
}

/** Reports the members that are listed now, and all later changes. */
export function watchList(
  cluster: Cluster,
  onChange: (member: number, isListed: boolean, version: number) => void,
): void {
  const offering = new Set<string>();
  const report = ({ name, tags }: Pick<Member, 'name' | 'tags'>, isListed: boolean): void =>
    onChange(memberOf(name), isListed, offering.has(name) ? 2 : versionOf(tags));
  for (const member of cluster.members) report(member, true);
  for (const [type, isListed] of Object.entries(IS_LISTED_AFTER))
    cluster.on(type as 'member-joined', ({ member }) => report(member, isListed!));
  cluster.on('member-updated', ({ member }) => report(member, true));
  // The offer is a member's only state.
  cluster.on('state-changed', ({ name }) => {
    offering.add(name);
    report({ name, tags: {} }, true);
  });
}

export function offerService(cluster: Cluster): void {
  cluster.services.offer('search', { port: 8080 });
}
