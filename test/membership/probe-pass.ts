import type { Xoshiro128 } from '../../src/core/index.ts';
import type { ProbeOrder } from '../../src/membership/swim/probe-order.ts';

export const anyone = (): boolean => true;

/** One pass over `capacity` slots. */
export function pass(order: ProbeOrder, capacity: number, random: Xoshiro128): number[] {
  return Array.from({ length: capacity }, () => order.next(capacity, random, anyone));
}
