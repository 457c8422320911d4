import type { Address } from '../../core/index.ts';
import { NodeState, type SimNode } from '../engine/sim-node.ts';
import type { SimWorld } from '../engine/world.ts';

/** The number of the instance that accepts a dial, or the way in which the dial fails. */
export type PortState = number | 'refused' | 'silent';

/** Returns what a TCP dial would find right now. The kernel accepts for a paused process, too. */
export function portState<P, E>(
  world: SimWorld<P, E>,
  from: SimNode<P, E>,
  address: Address,
): PortState {
  if (from.hasFault('descriptors')) return 'silent';
  const to = world.nodeAt(address);
  if (to === undefined) return 'silent';
  const { partitions } = world.network;
  const cut = partitions.between(from.index, to.index);
  if (cut === 'reject') return 'refused';
  const isCut = (cut ?? partitions.between(to.index, from.index)) !== undefined;
  if (isCut || to.state === NodeState.Off || to.tcpFault === 'drops') return 'silent';
  return to.isAlive && to.tcpFault === undefined ? to.instance : 'refused';
}
