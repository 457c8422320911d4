import { SLOTS } from '../../systems/redis-cluster/slots.ts';

/** The first half of the nodes n0, n1, … share the slots evenly. The others are their replicas. */
export function redisRole(node: number, nodes: number): { slots: string } | { replicaOf: string } {
  const masters = Math.floor(nodes / 2);
  if (node >= masters) return { replicaOf: `n${node % masters}` };
  const firstSlot = (master: number): number => Math.floor((master * SLOTS) / masters);
  return { slots: `${firstSlot(node)}-${firstSlot(node + 1) - 1}` };
}
