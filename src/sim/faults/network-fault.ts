import type { Network, NetworkModel } from '../../core/network/network.ts';
import type { Fault, Partition } from './fault.ts';

/** A fault of the whole network or of the traffic of one node. */
export type NetworkFault = Extract<
  Fault,
  { type: 'loss' | 'duplication' | 'reordering' | 'bandwidth' | 'slow' | 'latency' }
>;

/** A fault that separates nodes, or its end. */
export type CutFault = Extract<Fault, { type: 'partition' | 'one-way-cut' | 'pair-cut' | 'heal' }>;

/** A fault that a protocol can avoid by streams. Checkers demand as much as without it. */
type PacketFault = Extract<Fault, { type: 'udp-cut' | 'mtu' }>;

/**
 * True if a fault makes the network worse than its model. Checkers then demand nothing until the
 * fault ends. Duplicated packets do not count, because a protocol must always tolerate them.
 */
export function isWorseThanModel(fault: NetworkFault, model: NetworkModel): boolean {
  switch (fault.type) {
    case 'loss':
      return fault.loss > (fault.node === undefined ? (model.loss ?? 0) : 0);
    case 'duplication':
      return false;
    case 'reordering': {
      const usual = fault.node === undefined ? model.reordering : undefined;
      if (fault.fraction === 0) return false;
      return fault.fraction > (usual?.fraction ?? 0) || fault.byMs > (usual?.byMs ?? 0);
    }
    case 'bandwidth': {
      const usual = model.bandwidth?.bitsPerSecond ?? Infinity;
      return fault.bitsPerSecond > 0 && fault.bitsPerSecond < usual;
    }
    case 'slow':
      return fault.byMs > 0;
    case 'latency':
      return JSON.stringify(fault.latency) !== JSON.stringify(model.latency);
  }
}

/** Applies a fault to a network. `placeOf` finds the place of a node by its name. */
export function applyNetworkFault<Place>(
  network: Network<Place>,
  fault: NetworkFault | CutFault | PacketFault,
  placeOf: (node: string) => Place,
): void {
  const place = 'node' in fault && fault.node !== undefined ? placeOf(fault.node) : undefined;
  const placesOf = (nodes: readonly string[]): readonly Place[] => nodes.map(placeOf);
  const { packetFilter, partitions, reordering } = network;
  // Cuts without a name replace each other.
  const { name = '', mode = 'drop' } = fault as Partial<Partition>;
  switch (fault.type) {
    case 'loss':
      return network.setLoss(fault.loss, place);
    case 'duplication':
      return reordering.setDuplication(fault.fraction, place);
    case 'reordering':
      return reordering.setReordering(fault.fraction, fault.byMs, place);
    case 'bandwidth':
      return network.links.set(fault.bitsPerSecond > 0 ? fault : undefined, place);
    case 'slow':
      return network.setDelay(fault.byMs, place!);
    case 'latency':
      return network.setLatency(fault.latency);
    case 'partition':
      return partitions.cut(name, fault.groups.map(placesOf), mode);
    case 'one-way-cut':
      return partitions.cutOneWay(name, placesOf(fault.from), placesOf(fault.to), mode);
    case 'pair-cut': {
      const pairs = fault.pairs.map(([a, b]) => [placeOf(a), placeOf(b)] as const);
      return partitions.cutPairs(name, pairs, mode);
    }
    case 'udp-cut':
      return packetFilter.cut(name, fault.from?.map(placeOf), fault.to?.map(placeOf));
    case 'mtu':
      return packetFilter.setMtu(fault.bytes, place);
    case 'heal':
      packetFilter.heal(fault.name);
      return partitions.heal(fault.name);
  }
}
