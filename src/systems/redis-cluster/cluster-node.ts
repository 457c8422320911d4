import type { MemberView, Peer } from '../../core/index.ts';
import type { GossipEntry, NodeStatus } from './messages.ts';

/** Another node in the view of this one. Times are those of the steady clock. */
export interface ClusterNode {
  readonly name: string;
  peer: Peer;
  start: number;
  /** Name of its master. Undefined: it is a master. */
  master: string | undefined;
  configEpoch: number;
  status: NodeStatus;
  /** Time of the first ping without a pong, or undefined. */
  pingedMs: number | undefined;
  /** Time at which the connection was opened. Undefined: the next tick opens one. */
  linkedMs: number | undefined;
  pongMs: number;
  /** Time of the last message. */
  heardMs: number;
  failedMs: number;
  /** Time at which this node voted for a replica of it. */
  votedMs: number;
  /** Masters that suspect it, with the time of the last such report. */
  readonly reports: Map<string, number>;
}

type Introduction = Pick<GossipEntry, 'name' | 'peer' | 'start'>;

export function newNode({ name, peer, start }: Introduction, now: number): ClusterNode {
  return {
    name,
    peer,
    start,
    master: undefined,
    configEpoch: 0,
    status: 'alive',
    pingedMs: undefined,
    linkedMs: undefined,
    pongMs: now,
    heardMs: now,
    failedMs: -Infinity,
    votedMs: -Infinity,
    reports: new Map(),
  };
}

export function viewOf({ name, peer, start, configEpoch, status }: ClusterNode): MemberView {
  return { name, peer, start, counter: configEpoch, status };
}
