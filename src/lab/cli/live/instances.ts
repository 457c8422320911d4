import type { NodeId, Peer } from '../../../core/index.ts';

/**
 * Numbers for the instances of all nodes, like the routes in the simulator. An instance has its
 * number before it has a nodeId, because the time of its start is measured.
 */
export class Instances {
  readonly #peers = new Map<NodeId, Peer>();
  /** Started instances by the name of the node, until a member list contains their nodeId. */
  readonly #unseen = new Map<string, Peer>();
  #last: Peer = 0;

  start(name: string): Peer {
    this.#unseen.set(name, ++this.#last);
    return this.#last;
  }

  /** An unknown nodeId is that of the instance that started last. */
  peerOf({ name, nodeId }: { readonly name: string; readonly nodeId: NodeId }): Peer {
    const peer = this.#peers.get(nodeId) ?? this.#unseen.get(name) ?? ++this.#last;
    if (this.#unseen.get(name) === peer) this.#unseen.delete(name);
    this.#peers.set(nodeId, peer);
    return peer;
  }
}
