/** Finds the instances whose health has changed. */
import { idOf, UNCHECKED, type ServiceInstance } from './instance.ts';

export const SERVICE_EVENTS = ['service-failed', 'service-healthy'] as const;

/**
 * Event from `cluster.services.on`. Withdrawing an instance or calling `leave()` doesn't emit one.
 */
export interface ServiceEvent {
  /**
   * `service-failed` when the check starts failing, or the member is declared dead or unsound.
   * `service-healthy` when the instance is first listed, or is listed again.
   */
  readonly type: (typeof SERVICE_EVENTS)[number];
  /** The instance whose health has changed. */
  readonly instance: ServiceInstance;
  /** Number of healthy instances the service now has. */
  readonly healthy: number;
}

/** The instances of one service on the members whose offers have changed. */
export interface ServiceChange extends Pick<ServiceEvent, 'healthy'> {
  readonly before: readonly ServiceInstance[];
  readonly after: readonly ServiceInstance[];
}

/** An instance that is withdrawn or has left has not failed. */
export function healthChanges(
  { before, after, healthy }: ServiceChange,
  isDead: (member: string) => boolean,
): ServiceEvent[] {
  const known = new Map(before.filter(isChecked).map((each) => [idOf(each), each.isHealthy]));
  const changed = after
    .filter(isChecked)
    .filter((each) => known.get(idOf(each)) !== each.isHealthy);
  const lost = before
    .filter(({ isHealthy, member }) => isHealthy && isDead(member))
    .map((each) => Object.freeze({ ...each, isHealthy: false, why: 'its member has failed' }));
  return [...changed, ...lost].map((instance) => ({
    type: instance.isHealthy ? 'service-healthy' : 'service-failed',
    instance,
    healthy,
  }));
}

function isChecked({ why }: ServiceInstance): boolean {
  return why !== UNCHECKED;
}
