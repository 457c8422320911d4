import { printable } from '../../core/printable.ts';
import type { ServiceInstance } from './instance.ts';

/** Groups by printable name. Services that fail come first, so that no limit hides them. */
export function byService(instances: readonly ServiceInstance[]): [string, ServiceInstance[]][] {
  const groups = Map.groupBy(instances, ({ service }) => printable(service));
  return [...groups].sort(([, a], [, b]) => healthyIn(a) / a.length - healthyIn(b) / b.length);
}

export function healthyIn(instances: readonly ServiceInstance[]): number {
  return instances.filter(({ isHealthy }) => isHealthy).length;
}
