import type { Address } from '../../core/index.ts';
import type { CutMode } from '../../core/network/partitions.ts';
import type { LatencyModel } from '../../core/network/latency.ts';
import type { ZoneLatency } from '../../core/network/zone-latency.ts';
import type { TcpFault } from '../engine/sim-node.ts';

/** A fault, or the end of one, as JSON data. Nodes are given by name. */
export type Fault =
  /** Kills the process. Its machine closes open connections and refuses new ones. */
  | { readonly type: 'crash'; readonly node: string }
  /** Switches the machine off. It answers nothing. */
  | { readonly type: 'power-off'; readonly node: string }
  | Restart
  /** Stops the process as SIGSTOP does: no handler runs, and the kernel queues what arrives. */
  | { readonly type: 'pause'; readonly node: string }
  /** Continues a paused process: first the queued messages, then the overdue timers. */
  | { readonly type: 'resume'; readonly node: string }
  /** Takes the CPU away: timers run, but sent and received messages are queued. */
  | { readonly type: 'starve'; readonly node: string }
  /** Ends `starve`: releases the queued messages in order. */
  | { readonly type: 'feed'; readonly node: string }
  | Partition
  | OneWayCut
  | PairCut
  | UdpCut
  /** Ends the partition or cut of this name, or all of them. */
  | { readonly type: 'heal'; readonly name?: string }
  /** Makes the TCP port drop packets, refuse, or accept and close at once; `sound` ends it. */
  | { readonly type: 'tcp-port'; readonly node: string; readonly is: TcpFault | 'sound' }
  /** Closes the TCP listener and all connections it accepted, and opens it again after `forMs`. */
  | { readonly type: 'listener-restart'; readonly node: string; readonly forMs: number }
  /** Lets a firewall forget the open TCP flows of one node, or all. New connections pass. */
  | { readonly type: 'forget-flows'; readonly node?: string }
  /**
   * Runs out of file descriptors: dials fail at once, which is no evidence against the other node.
   */
  | { readonly type: 'descriptors'; readonly node: string; readonly are: 'short' | 'enough' }
  /** Fills the address book: `keep` returns false. */
  | { readonly type: 'book'; readonly node: string; readonly is: 'full' | 'roomy' }
  /** Fraction of packets lost: everywhere, or in addition for the traffic of one node. */
  | { readonly type: 'loss'; readonly loss: number; readonly node?: string }
  /**
   * Fraction of packets that arrive twice: everywhere, or for the traffic of one node. 0 ends it.
   */
  | { readonly type: 'duplication'; readonly fraction: number; readonly node?: string }
  | Reordering
  | LinkBandwidth
  /** Drops packets above `bytes`, with headers of IPv6 and UDP: all, or of one node. 0 ends it. */
  | { readonly type: 'mtu'; readonly bytes: number; readonly node?: string }
  /** Delays all packets from and to a node by `byMs`. 0 ends it. */
  | { readonly type: 'slow'; readonly node: string; readonly byMs: number }
  /** Changes the wall clock by `byMs`, which may be negative. Timers are not affected. */
  | { readonly type: 'wall-jump'; readonly node: string; readonly byMs: number }
  /** Lets the clock and the timers run at `rate` times the true speed. 1 ends it. */
  | { readonly type: 'drift'; readonly node: string; readonly rate: number }
  /** Changes the address of a running process. The old address is dead and connections are lost. */
  | { readonly type: 'move'; readonly node: string; readonly address: Address }
  /** Changes the latency of the network, or the latencies between zones. */
  | { readonly type: 'latency'; readonly latency: LatencyModel | ZoneLatency };

/** Starts a new instance. If the node runs, it is killed first. */
export interface Restart {
  readonly type: 'restart';
  readonly node: string;
  /** With 'kept' (the default) the last record is cut at a random byte, unless it was durable. */
  readonly saved?: 'kept' | 'wiped';
  /** New address of the node. */
  readonly address?: Address;
}

/** Separates the groups from each other. Nodes in no group form one more group. */
export interface Partition {
  readonly type: 'partition';
  readonly groups: readonly (readonly string[])[];
  /** Default 'drop'. */
  readonly mode?: CutMode;
  /** Partitions with different names are in force at the same time. */
  readonly name?: string;
}

/** Drops or rejects packets from `from` to `to`. The way back stays open. */
export interface OneWayCut {
  readonly type: 'one-way-cut';
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** Default 'drop'. */
  readonly mode?: CutMode;
  /** Partitions and cuts share their names. */
  readonly name?: string;
}

/** Separates the two nodes of each pair from each other, and from no other node. */
export interface PairCut {
  readonly type: 'pair-cut';
  readonly pairs: readonly (readonly [string, string])[];
  /** Default 'drop'. */
  readonly mode?: CutMode;
  /** Partitions and cuts share their names. */
  readonly name?: string;
}

/** Drops the UDP packets from `from` to `to`, and lets TCP pass. `heal` ends it. */
export interface UdpCut {
  readonly type: 'udp-cut';
  /** Default: all nodes. */
  readonly from?: readonly string[];
  /** Default: all nodes. */
  readonly to?: readonly string[];
  /** Cuts with different names are in force at the same time. */
  readonly name?: string;
}

/** Delays a fraction of packets by up to `byMs`, so that later packets overtake them. 0 ends it. */
export interface Reordering {
  readonly type: 'reordering';
  readonly fraction: number;
  readonly byMs: number;
  /** Affects the packets that this node sends and receives. Default: all nodes. */
  readonly node?: string;
}

/** Limits the link of a node, in each direction, for packets and streams together. 0 ends it. */
export interface LinkBandwidth {
  readonly type: 'bandwidth';
  readonly bitsPerSecond: number;
  /** Drops packets if more bytes are queued. Default: 100 ms of the link, at least 16 kB. */
  readonly queueBytesMax?: number;
  /** Default: all nodes that have no limit of their own. */
  readonly node?: string;
}
