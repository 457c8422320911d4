import type { PacketDecision } from '../../core/transport/replay-guard.ts';
import type { NodeId, Peer } from '../../core/index.ts';
import { createSession, type NodeSession, type SealedPacket } from './node-session.ts';
import type { EncodedMessage } from './message-encoder.ts';
import type { SimNode } from '../engine/sim-node.ts';
import type { SimWorld } from '../engine/world.ts';

/**
 * Replay protection of all nodes, with the same rules from `core/transport` as on live hosts.
 * Nothing is really encrypted.
 */
export class SimReplayGuard<P, E> {
  readonly #world: SimWorld<P, E>;
  /** Small limits help to find bugs, but the packets that they drop would distort a prediction. */
  readonly #isTight: boolean;

  constructor(world: SimWorld<P, E>) {
    this.#world = world;
    this.#isTight = world.cpu === undefined;
  }

  sessionOf(node: SimNode<P, E>): NodeSession {
    node.session ??= createSession(node.cluster, this.#isTight);
    return node.session;
  }

  seal(node: SimNode<P, E>, payload: EncodedMessage): SealedPacket {
    return { counter: this.nextCounter(node), payload };
  }

  /** Counter for the next packet of this instance. */
  nextCounter(node: SimNode<P, E>): number {
    return this.sessionOf(node).replayGuard.nextCounter();
  }

  checkPacket(node: SimNode<P, E>, from: Peer, counter: number): PacketDecision {
    return this.#countDecision(
      this.sessionOf(node).replayGuard.checkPacket(this.#nodeIdOf(from), counter),
    );
  }

  /** True if a `gone` reply is certainly not a repeated one. */
  isFreshReply(node: SimNode<P, E>, from: Peer, counter: number): boolean {
    return (
      this.#countDecision(
        this.sessionOf(node).replayGuard.checkWithoutChallenge(this.#nodeIdOf(from), counter),
      ) === 'fresh'
    );
  }

  /** Accepts a node that answered: by a welcome with this counter, or on a stream. */
  acceptSender(node: SimNode<P, E>, other: Peer, counter?: number): void {
    this.sessionOf(node).replayGuard.acceptSender(this.#nodeIdOf(other), counter);
  }

  keep(node: SimNode<P, E>, peer: Peer): void {
    const { routeCounts } = this.sessionOf(node);
    const nodeId = this.#nodeIdOf(peer);
    routeCounts.set(nodeId, (routeCounts.get(nodeId) ?? 0) + 1);
  }

  forget(node: SimNode<P, E>, peer: Peer): void {
    const { routeCounts } = this.sessionOf(node);
    const nodeId = this.#nodeIdOf(peer);
    const count = routeCounts.get(nodeId) ?? 0;
    if (count > 1) routeCounts.set(nodeId, count - 1);
    else routeCounts.delete(nodeId);
  }

  #nodeIdOf(peer: Peer): NodeId {
    return this.#world.book.nodeIdOf(peer);
  }

  #countDecision<V extends PacketDecision>(decision: V): V {
    const { counters } = this.#world;
    if (decision === 'replay' || decision === 'late') counters.packetsReplayed++;
    else if (decision !== 'fresh') counters.challenges++;
    return decision;
  }
}
