import { ANYONE, NOBODY, Xoshiro128 } from '../../core/index.ts';
import type {
  Address,
  BlockDetector,
  HostEvent,
  LogRecord,
  NodeId,
  Peer,
} from '../../core/index.ts';
import type { NodeIdDiscovery } from '../../core/transport/node-id-discovery.ts';
import type { DriftingClock } from './drifting-clock.ts';
import type { NodeSession } from '../transport/node-session.ts';
import { ConnectionTable, type SimConnection } from '../transport/sim-connection.ts';

export const NodeState = {
  /** Added, but without an instance yet. */
  Waiting: 0,
  /** An instance exists, but `start` has not run; it receives nothing yet. */
  Starting: 1,
  Up: 2,
  /** The process is stopped, the kernel continues. */
  Paused: 3,
  /** The process is gone; the machine refuses connections. */
  Down: 4,
  /** The machine has no power and answers nothing. */
  Off: 5,
} as const;

/** Records written with `Env.save`. */
export interface SavedLog {
  readonly records: LogRecord[];
  /** True if the last record is certainly on disk. */
  durable: boolean;
}

/** A packet that waits until the nodeId of its receiver is known. */
export interface HeldPacket {
  readonly payload: unknown;
  readonly bytes: number;
}

/** One node of a simulation, through all of its instances. */
export class SimNode<P, E> {
  // Fields used by every event come first, so that they share a cache line. With a million nodes,
  // cache misses are most of the cost of an event.
  /** Route to the current instance. */
  self: Peer = NOBODY;
  protocol: P | undefined = undefined;
  /** Received messages, in order, while the node is paused or starved. */
  inbox: (() => void)[] | undefined = undefined;
  /** Sent messages, in order, while the node is starved. */
  outbox: (() => void)[] | undefined = undefined;
  state: number = NodeState.Waiting;
  readonly index: number;
  /** Number of instances so far. Events of earlier instances are ignored. */
  instance = 0;
  /** Random stream of the protocol; a new one for each instance. */
  random: Xoshiro128;
  /** Random stream of the network, for packets that this node sends. */
  readonly networkRandom: Xoshiro128;
  /** Overdue timers, in order, while the node is paused. */
  overdueTimers: (() => void)[] | undefined = undefined;
  /** Used only if computing takes time. */
  blocks: BlockDetector | undefined = undefined;
  listeners: ((event: E | HostEvent) => void)[] = NO_LISTENERS;
  nodeId: NodeId = ANYONE;
  address: Address;
  readonly name: string;
  config: unknown;
  cluster: string;
  member: string;
  introduction: NodeIdDiscovery<Peer, HeldPacket> | undefined = undefined;
  streams: ConnectionTable<SimNode<P, E>> | undefined = undefined;
  /** Routes of the instances that watch this one. */
  watchers: readonly Peer[] | undefined = undefined;
  /** Used only with encryption. */
  session: NodeSession | undefined = undefined;
  /** Fault of the TCP port, if any. */
  tcpFault: TcpFault | undefined = undefined;
  /** Number of faults of the TCP port so far. */
  tcpFaultCount = 0;
  /** Types of the lasting faults that affect this node. */
  activeFaults: Set<string> | undefined = undefined;
  /** The node's own clock, if it has ever drifted. */
  clock: DriftingClock | undefined = undefined;
  /** Random stream of reordering, for packets that this node sends. */
  reorderingRandom: Xoshiro128 | undefined = undefined;
  /** Offset of the wall clock. */
  wallSkewMs = 0;
  /** Time at which the current instance started, or the last one ended. */
  instanceChangedAt = -Infinity;
  /** Reason given by the protocol, if the last instance stopped itself. */
  stopReason: string | undefined = undefined;
  /** Time of the last fault of this node. */
  lastFaultAt = -Infinity;
  log: SavedLog | undefined = undefined;

  hasFault(type: string): boolean {
    return this.activeFaults !== undefined && this.activeFaults.has(type);
  }

  constructor(index: number, name: string, config: unknown, options: SimNodeOptions, seed: number) {
    this.index = index;
    this.name = name;
    this.config = config;
    this.cluster = options.cluster;
    this.member = options.member;
    this.address = options.address;
    this.random = INITIAL_RANDOM;
    this.networkRandom = new Xoshiro128(seed, `network of ${name}`);
  }

  /** True if the sockets are open. */
  get isListening(): boolean {
    return this.state === NodeState.Up || this.state === NodeState.Paused;
  }

  /** True if there is a process, even if it has not started or is paused. */
  get isAlive(): boolean {
    return this.isListening || this.state === NodeState.Starting;
  }

  /** True if the node runs and no fault affects it. */
  get isFaultFree(): boolean {
    const isImpaired = this.tcpFault !== undefined || (this.activeFaults?.size ?? 0) > 0;
    return this.state === NodeState.Up && this.outbox === undefined && !isImpaired;
  }
}

/**
 * How a TCP port fails: it drops packets, refuses connections, or accepts and immediately closes
 * them.
 */
export type TcpFault = 'drops' | 'rejects' | 'accepts-and-closes';

export interface SimNodeOptions {
  readonly address: Address;
  readonly cluster: string;
  readonly member: string;
  /** Zone for latencies by zone. */
  readonly zone?: string | undefined;
}

/** Shared, because a million empty arrays would take 16 MB. */
const NO_LISTENERS: never[] = [];

/** Placeholder until the first instance. */
const INITIAL_RANDOM = new Xoshiro128(0);

export type NodeConnection<P, E> = SimConnection<SimNode<P, E>>;

/** Creates the table at its first use, because most nodes of a large run need none. */
export function connectionTableOf<P, E>(node: SimNode<P, E>): ConnectionTable<SimNode<P, E>> {
  node.streams ??= new ConnectionTable();
  return node.streams;
}
