import type { Address } from '../../core/index.ts';
import type { CutMode } from '../../core/network/partitions.ts';
import type { LatencyModel } from '../../core/network/latency.ts';
import type { ZoneLatency } from '../../core/network/zone-latency.ts';
import type { TcpFault } from '../engine/sim-node.ts';

/** A fault to inject or clear, as JSON data. Nodes are identified by name. */
export type Fault =
  /** Kills the process. Its machine closes open connections and refuses new ones. */
  | { readonly type: 'crash'; readonly node: string }
  /** Powers off the machine, so it doesn't respond at all. */
  | { readonly type: 'power-off'; readonly node: string }
  | Restart
  /** Pauses the process like SIGSTOP: no handlers run, and the kernel queues incoming data. */
  | { readonly type: 'pause'; readonly node: string }
  /** Resumes a paused process. It handles queued messages first, then overdue timers. */
  | { readonly type: 'resume'; readonly node: string }
  /** Holds back incoming and outgoing messages. Unlike `pause`, it keeps timers running. */
  | { readonly type: 'starve'; readonly node: string }
  /** Ends `starve`: releases the queued messages in order. */
  | { readonly type: 'feed'; readonly node: string }
  /**
   * Limits the process to a share of a core, like a container's CPU limit. 1 turns it off. From
   * then on, computing takes time on all nodes.
   */
  | { readonly type: 'throttle'; readonly node: string; readonly quota: number }
  | Partition
  | OneWayCut
  | PairCut
  | UdpCut
  /** Heals the partition or cut with this name, or all of them. */
  | { readonly type: 'heal'; readonly name?: string }
  /**
   * Makes the TCP port drop packets, refuse connections, or accept and immediately close them.
   * `sound` restores it.
   */
  | { readonly type: 'tcp-port'; readonly node: string; readonly is: TcpFault | 'sound' }
  /** Closes the TCP listener and all connections it accepted, and reopens it after `forMs`. */
  | { readonly type: 'listener-restart'; readonly node: string; readonly forMs: number }
  /**
   * Simulates a firewall losing track of open TCP connections, for one node or all nodes. New
   * connections still work.
   */
  | { readonly type: 'forget-flows'; readonly node?: string }
  /**
   * Exhausts file descriptors: outgoing connections fail immediately with a local error, so the
   * remote node isn't suspected.
   */
  | { readonly type: 'descriptors'; readonly node: string; readonly are: 'short' | 'enough' }
  /** Fills the node's address table, so it has no room for new members. */
  | { readonly type: 'book'; readonly node: string; readonly is: 'full' | 'roomy' }
  /** Drops a fraction of all packets. With `node`, adds loss to that node's traffic. */
  | { readonly type: 'loss'; readonly loss: number; readonly node?: string }
  /** Duplicates a fraction of packets, for all nodes or just one. 0 turns it off. */
  | { readonly type: 'duplication'; readonly fraction: number; readonly node?: string }
  | Reordering
  | LinkBandwidth
  /**
   * Drops packets larger than `bytes`, including IPv6 and UDP headers, for all nodes or just one. 0
   * turns it off.
   */
  | { readonly type: 'mtu'; readonly bytes: number; readonly node?: string }
  /** Delays all packets to and from a node by `byMs`. 0 turns it off. */
  | { readonly type: 'slow'; readonly node: string; readonly byMs: number }
  /** Shifts the wall clock by `byMs`, which may be negative. Timers are not affected. */
  | { readonly type: 'wall-jump'; readonly node: string; readonly byMs: number }
  /** Runs the clock and timers at `rate` times real speed. 1 turns it off. */
  | { readonly type: 'drift'; readonly node: string; readonly rate: number }
  /**
   * Changes a running process's address. The old address stops working and connections are lost.
   */
  | { readonly type: 'move'; readonly node: string; readonly address: Address }
  /** Changes the latency of the network, or the latencies between zones. */
  | { readonly type: 'latency'; readonly latency: LatencyModel | ZoneLatency };

/** Starts a new instance. If the node is running, it's killed first. */
export interface Restart {
  readonly type: 'restart';
  readonly node: string;
  /**
   * What happens to the node's saved data. With 'kept' (the default), the last record is truncated
   * at a random byte unless it was written durably.
   */
  readonly saved?: 'kept' | 'wiped';
  /** New address of the node. */
  readonly address?: Address;
}

/** Isolates the groups from each other. Unlisted nodes form one extra group. */
export interface Partition {
  readonly type: 'partition';
  readonly groups: readonly (readonly string[])[];
  /** Default: 'drop'. */
  readonly mode?: CutMode;
  /** Partitions with different names can be active at the same time. */
  readonly name?: string;
}

/** Drops or rejects packets from `from` to `to`. The reverse direction still works. */
export interface OneWayCut {
  readonly type: 'one-way-cut';
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** Default: 'drop'. */
  readonly mode?: CutMode;
  /** Name to pass to `heal`. Partitions and cuts share one namespace. */
  readonly name?: string;
}

/** Cuts the link between the two nodes in each pair, leaving their other links intact. */
export interface PairCut {
  readonly type: 'pair-cut';
  readonly pairs: readonly (readonly [string, string])[];
  /** Default: 'drop'. */
  readonly mode?: CutMode;
  /** Name to pass to `heal`. Partitions and cuts share one namespace. */
  readonly name?: string;
}

/** Drops UDP packets from `from` to `to`, but lets TCP through. `heal` ends it. */
export interface UdpCut {
  readonly type: 'udp-cut';
  /** Default: all nodes. */
  readonly from?: readonly string[];
  /** Default: all nodes. */
  readonly to?: readonly string[];
  /** Cuts with different names can be active at the same time. */
  readonly name?: string;
}

/** Delays a fraction of packets by up to `byMs`, so they arrive out of order. 0 turns it off. */
export interface Reordering {
  readonly type: 'reordering';
  readonly fraction: number;
  readonly byMs: number;
  /** Affects the packets that this node sends and receives. Default: all nodes. */
  readonly node?: string;
}

/**
 * Limits a node's bandwidth in each direction, for packets and streams combined. 0 turns it off.
 */
export interface LinkBandwidth {
  readonly type: 'bandwidth';
  readonly bitsPerSecond: number;
  /**
   * Queue size in bytes; excess packets are dropped. Default: 100 ms of traffic, at least 16 kB.
   */
  readonly queueBytesMax?: number;
  /** Default: all nodes that have no limit of their own. */
  readonly node?: string;
}
