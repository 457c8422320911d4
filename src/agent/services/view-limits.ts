/** What an agent can tell a proxy about services, although it may be the one that is cut off. */
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError, withoutStream } from '../../core/index.ts';
import { SERVICE_PREFIX, type ServiceInstance } from '../../features/services/instance.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import { hasLostMembers, isIsolated, mayBeCutOff } from '../membership/cut-off.ts';

/**
 * Returns the reason why an empty list of instances proves nothing; undefined if it can be trusted.
 * A proxy or monitoring system should then keep its last list.
 */
export function viewDoubt(cluster: Cluster): string | undefined {
  if (cluster.phase === 'joining') return "hasn't joined its cluster yet";
  if (!cluster.isReady) return "isn't ready";
  const { isViewPartial, mapAwaits } = liveClusterOf('services', cluster);
  if (isViewPartial) return 'has just started, and may not know its cluster yet';
  return mayBeCutOff(cluster) || mapAwaits.length > 0
    ? 'may be cut off from its cluster'
    : undefined;
}

/**
 * Returns the instances of one list that a proxy may take for all that it can reach.
 *
 * An agent that is cut off declares the others dead one after another. If it listed the remaining
 * ones, a proxy would be left with only the last of them, so it gives up on all at the first death.
 */
export function knownInstances(cluster: Cluster, listed: ServiceInstance[]): ServiceInstance[] {
  const live = liveClusterOf('services', cluster);
  if (live.isViewPartial) return [];
  if (!mayBeCutOff(cluster)) return listed;
  const isOwn = ({ member }: ServiceInstance): boolean => member === cluster.name;
  const alive = listed.filter(({ member }) => cluster.members.get(member)?.status === 'alive');
  if (!isIsolated(cluster) && !alive.every(isOwn)) return alive;
  const own = listed.filter(isOwn);
  const knowsMembers = hasLostMembers(cluster) || live.isOnlySeed;
  return knowsMembers && !own.some(({ service }) => mayRunElsewhere(cluster, service)) ? own : [];
}

/**
 * Returns the instances that a client may take for all there are, or the error that makes it keep
 * its last list.
 */
export function answerOf(
  cluster: Cluster,
  listed: ServiceInstance[],
  isWanted: (instance: ServiceInstance) => boolean = () => true,
): ServiceInstance[] | HearsayError {
  const known = knownInstances(cluster, listed).filter(isWanted);
  const doubt = known.length === 0 ? viewDoubt(cluster) : undefined;
  if (doubt === undefined) return known;
  const advice = 'try again. A daemon that starts alone waits 20 s for members';
  const text = `the instances are unknown, because this daemon ${doubt}: ${advice}`;
  return new HearsayError('VIEW_INCOMPLETE', text);
}

/** False for a served skill or an offer with port 0, which is listed with its member's address. */
export function hasServer(cluster: Cluster, { address, member }: ServiceInstance): boolean {
  return address !== withoutStream(cluster.members.get(member)?.address ?? '');
}

/** A dead member's state stays readable, including the services that it offered. */
function mayRunElsewhere(cluster: Cluster, service: string): boolean {
  return cluster.members
    .all()
    .filter(
      ({ name, status }) => name !== cluster.name && status !== 'left' && status !== 'evicted',
    )
    .some((member) => cluster.stateOf(member).has(SERVICE_PREFIX + service));
}
