import { NodeIdDiscovery } from '../../core/transport/node-id-discovery.ts';
import { ReplayGuard } from '../../core/transport/replay-guard.ts';
import type { NodeId, Peer } from '../../core/index.ts';
import type { EncodedMessage } from './message-encoder.ts';

/** A packet as encryption would send it: with a counter, so that a repeated packet is detected. */
export interface SealedPacket {
  readonly counter: number;
  readonly payload: EncodedMessage;
}

/** A message that waits until its sender answers a challenge. Without `payload` it is lost. */
export interface ChallengedMessage {
  readonly from: Peer;
  readonly counter: number;
  readonly payload: EncodedMessage;
}

/** Replay protection of one instance. */
export interface NodeSession {
  readonly replayGuard: ReplayGuard;
  /** Challenges by the route of the unknown sender. */
  readonly challenges: NodeIdDiscovery<Peer, ChallengedMessage>;
  /** Number of kept routes to each nodeId. */
  readonly routeCounts: Map<NodeId, number>;
}

/** Small, so that small clusters also reach the limit. */
const UNKNOWN_SENDERS_MAX = 2;
/** Small, so that a packet delayed by a minute is too old. A live node has a window of an hour. */
const REPLAY_WINDOW = 64;

/** @param isTight true for small limits, false for those of a live node */
export function createSession(cluster: string, isTight: boolean): NodeSession {
  const routesTo = new Map<NodeId, number>();
  const isKept = (nodeId: NodeId): boolean => routesTo.has(nodeId);
  return {
    replayGuard: isTight
      ? new ReplayGuard(isKept, UNKNOWN_SENDERS_MAX, REPLAY_WINDOW)
      : new ReplayGuard(isKept),
    challenges: new NodeIdDiscovery(cluster),
    routeCounts: routesTo,
  };
}
