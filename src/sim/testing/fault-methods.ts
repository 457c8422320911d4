import type { Address } from '../../core/index.ts';
import type { CutMode } from '../../core/network/partitions.ts';
import type { Fault, UdpCut } from '../faults/fault.ts';
import type { LatencyModel } from '../../core/network/latency.ts';
import type { TcpFault } from '../engine/sim-node.ts';
import type { ZoneLatency } from '../../core/network/zone-latency.ts';

/**
 * Options for a network cut. The default mode is 'drop'. Cuts with different names can be active at
 * the same time.
 */
type CutOptions = {
  readonly mode?: CutMode;
  readonly name?: string;
};

/** One method for each kind of fault. Processes are given by name. Each fault happens at once. */
export abstract class FaultMethods {
  /** Applies a fault given as data. */
  abstract apply(fault: Fault): void;

  /** Kills the process. Its machine refuses new connections. */
  crash(node: string): void {
    this.apply({ type: 'crash', node });
  }

  /** Powers off the machine, so it doesn't respond at all. */
  powerOff(node: string): void {
    this.apply({ type: 'power-off', node });
  }

  /**
   * Runs the program again, killing the process first if it's running. Its nodes keep their saved
   * data unless it's wiped. The last record may be truncated, as after a real crash. With
   * `address`, the machine gets a new address.
   */
  restart(node: string, how: { saved?: 'kept' | 'wiped'; address?: Address } = {}): void {
    this.apply({ type: 'restart', node, ...how });
  }

  /** Pauses the process like SIGSTOP: no code runs, and messages are queued. */
  pause(node: string): void {
    this.apply({ type: 'pause', node });
  }

  /** Resumes a paused process. It handles queued messages first, then overdue timers. */
  resume(node: string): void {
    this.apply({ type: 'resume', node });
  }

  /** Holds back incoming and outgoing messages. Unlike `pause`, it keeps timers running. */
  starve(node: string): void {
    this.apply({ type: 'starve', node });
  }

  /** Ends `starve`: releases the queued messages in order. */
  feed(node: string): void {
    this.apply({ type: 'feed', node });
  }

  /**
   * Limits the process to a share of a core, like a container's CPU limit. 1 turns it off. From
   * then on, the computing of hearsay takes time in all processes.
   */
  throttle(node: string, quota: number): void {
    this.apply({ type: 'throttle', node, quota });
  }

  /**
   * Isolates the groups from each other. Unlisted processes form one extra group.
   *
   * @example
   * world.partition([['a', 'b'], ['c']]);
   * await world.run(30_000);
   * world.heal();
   */
  partition(groups: readonly (readonly string[])[], how: CutOptions = {}): void {
    this.apply({ type: 'partition', groups, ...how });
  }

  /** Blocks packets from `from` to `to`. The reverse direction still works. */
  oneWayCut(from: readonly string[], to: readonly string[], how: CutOptions = {}): void {
    this.apply({ type: 'one-way-cut', from, to, ...how });
  }

  /** Cuts the link between the two processes in each pair, leaving their other links intact. */
  pairCut(pairs: readonly (readonly [string, string])[], how: CutOptions = {}): void {
    this.apply({ type: 'pair-cut', pairs, ...how });
  }

  /** Drops UDP packets but lets TCP through. `from` and `to` default to all processes. */
  udpCut(how: Omit<UdpCut, 'type'> = {}): void {
    this.apply({ type: 'udp-cut', ...how });
  }

  /** Heals the partition or cut with this name, or all of them. */
  heal(name?: string): void {
    this.apply({ type: 'heal', ...(name !== undefined && { name }) });
  }

  /**
   * Drops a fraction (0 to 1) of all packets. With `node`, adds loss for that process. 0 turns it
   * off.
   */
  loss(loss: number, node?: string): void {
    this.apply({ type: 'loss', loss, ...(node !== undefined && { node }) });
  }

  /** Duplicates a fraction of packets, for all processes or just one. 0 turns it off. */
  duplication(fraction: number, node?: string): void {
    this.apply({ type: 'duplication', fraction, ...(node !== undefined && { node }) });
  }

  /** Delays a fraction of packets by up to `byMs`, so they arrive out of order. 0 turns it off. */
  reordering(fraction: number, byMs: number, node?: string): void {
    this.apply({ type: 'reordering', fraction, byMs, ...(node !== undefined && { node }) });
  }

  /**
   * Limits the bandwidth of one machine, or of every machine, in each direction. 0 turns it off.
   */
  bandwidth(bitsPerSecond: number, node?: string): void {
    this.apply({ type: 'bandwidth', bitsPerSecond, ...(node !== undefined && { node }) });
  }

  /**
   * Drops packets larger than `bytes`, including IPv6 and UDP headers, for all nodes or just one. 0
   * turns it off.
   */
  mtu(bytes: number, node?: string): void {
    this.apply({ type: 'mtu', bytes, ...(node !== undefined && { node }) });
  }

  /** Changes the latency of the network. */
  latency(latency: LatencyModel | ZoneLatency): void {
    this.apply({ type: 'latency', latency });
  }

  /** Delays all packets to and from a process by `byMs`. 0 turns it off. */
  slow(node: string, byMs: number): void {
    this.apply({ type: 'slow', node, byMs });
  }

  /**
   * Makes the TCP port drop packets, refuse connections, or accept and immediately close them.
   * `sound` restores it.
   */
  tcpPort(node: string, is: TcpFault | 'sound'): void {
    this.apply({ type: 'tcp-port', node, is });
  }

  /** Closes the TCP listener and its connections, and reopens it after `forMs`. */
  listenerRestart(node: string, forMs: number): void {
    this.apply({ type: 'listener-restart', node, forMs });
  }

  /**
   * Simulates a firewall losing track of open TCP connections, for one node or all nodes. New
   * connections still work.
   */
  forgetFlows(node?: string): void {
    this.apply({ type: 'forget-flows', ...(node === undefined ? {} : { node }) });
  }

  /**
   * `short` exhausts the process's file descriptors, so it can't connect. `enough` restores them.
   */
  descriptors(node: string, are: 'short' | 'enough'): void {
    this.apply({ type: 'descriptors', node, are });
  }

  /** `full` leaves no room for new members in the node's address table. `roomy` undoes this. */
  book(node: string, is: 'full' | 'roomy'): void {
    this.apply({ type: 'book', node, is });
  }

  /** Runs the clock and all timers, including the program's, at `rate` times real speed. */
  drift(node: string, rate: number): void {
    this.apply({ type: 'drift', node, rate });
  }

  /** Gives the machine a new address. The old address stops working and connections are lost. */
  move(node: string, address: Address): void {
    this.apply({ type: 'move', node, address });
  }

  /** Shifts the wall clock by `byMs`, which may be negative. Timers are not affected. */
  wallJump(node: string, byMs: number): void {
    this.apply({ type: 'wall-jump', node, byMs });
  }
}
