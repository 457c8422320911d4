import type { Address } from '../../core/index.ts';
import type { CutMode } from '../../core/network/partitions.ts';
import type { Fault, UdpCut } from '../faults/fault.ts';
import type { LatencyModel } from '../../core/network/latency.ts';
import type { TcpFault } from '../engine/sim-node.ts';
import type { ZoneLatency } from '../../core/network/zone-latency.ts';

/** Default mode: 'drop'. Cuts with different names are in force at the same time. */
export interface CutOptions {
  readonly mode?: CutMode;
  readonly name?: string;
}

/** One method for each kind of fault. Processes are given by name. Each fault happens at once. */
export abstract class FaultMethods {
  /** Applies a fault given as data. */
  abstract apply(fault: Fault): void;

  /** Kills the process. Its machine refuses new connections. */
  crash(node: string): void {
    this.apply({ type: 'crash', node });
  }

  /** Switches the machine off. It answers nothing. */
  powerOff(node: string): void {
    this.apply({ type: 'power-off', node });
  }

  /**
   * Calls the program again; a running process is killed first. The nodes find what they saved,
   * unless it is wiped. The last record may be cut, as after a real crash. With `address` the
   * machine gets a new address.
   */
  restart(node: string, how: { saved?: 'kept' | 'wiped'; address?: Address } = {}): void {
    this.apply({ type: 'restart', node, ...how });
  }

  /** Stops the process as SIGSTOP does: no code runs, and messages wait. */
  pause(node: string): void {
    this.apply({ type: 'pause', node });
  }

  /** Continues a paused process: first the waiting messages, then the overdue timers. */
  resume(node: string): void {
    this.apply({ type: 'resume', node });
  }

  /** Takes the CPU away: timers run, but sent and received messages wait. */
  starve(node: string): void {
    this.apply({ type: 'starve', node });
  }

  /** Ends `starve`: releases the waiting messages in order. */
  feed(node: string): void {
    this.apply({ type: 'feed', node });
  }

  /** Separates the groups from each other. Processes in no group form one more group. */
  partition(groups: readonly (readonly string[])[], how: CutOptions = {}): void {
    this.apply({ type: 'partition', groups, ...how });
  }

  /** Stops packets from `from` to `to`. The way back stays open. */
  oneWayCut(from: readonly string[], to: readonly string[], how: CutOptions = {}): void {
    this.apply({ type: 'one-way-cut', from, to, ...how });
  }

  /** Separates the two processes of each pair from each other, and from no other process. */
  pairCut(pairs: readonly (readonly [string, string])[], how: CutOptions = {}): void {
    this.apply({ type: 'pair-cut', pairs, ...how });
  }

  /** Drops UDP packets and lets TCP pass. `from` and `to` are all processes by default. */
  udpCut(how: Omit<UdpCut, 'type'> = {}): void {
    this.apply({ type: 'udp-cut', ...how });
  }

  /** Ends the partition or cut of this name, or all of them. */
  heal(name?: string): void {
    this.apply({ type: 'heal', ...(name !== undefined && { name }) });
  }

  /**
   * Drops a fraction (0 to 1) of all packets. With `node`, adds loss for that process. 0 ends it.
   */
  loss(loss: number, node?: string): void {
    this.apply({ type: 'loss', loss, ...(node !== undefined && { node }) });
  }

  /** Delivers a fraction of packets twice: of all processes, or of one. 0 ends it. */
  duplication(fraction: number, node?: string): void {
    this.apply({ type: 'duplication', fraction, ...(node !== undefined && { node }) });
  }

  /**
   * Delays a fraction of packets by up to `byMs`, so that later packets overtake them. 0 ends it.
   */
  reordering(fraction: number, byMs: number, node?: string): void {
    this.apply({ type: 'reordering', fraction, byMs, ...(node !== undefined && { node }) });
  }

  /** Limits the link of one machine, or of each, in each direction. 0 ends it. */
  bandwidth(bitsPerSecond: number, node?: string): void {
    this.apply({ type: 'bandwidth', bitsPerSecond, ...(node !== undefined && { node }) });
  }

  /** Drops packets above `bytes`, with the headers of IPv6 and UDP: all, or of one. 0 ends it. */
  mtu(bytes: number, node?: string): void {
    this.apply({ type: 'mtu', bytes, ...(node !== undefined && { node }) });
  }

  /** Changes the latency of the network. */
  latency(latency: LatencyModel | ZoneLatency): void {
    this.apply({ type: 'latency', latency });
  }

  /** Delays all packets from and to a process by `byMs`. 0 ends it. */
  slow(node: string, byMs: number): void {
    this.apply({ type: 'slow', node, byMs });
  }

  /** Makes the TCP port drop packets, refuse, or accept and close at once; 'sound' ends it. */
  tcpPort(node: string, is: TcpFault | 'sound'): void {
    this.apply({ type: 'tcp-port', node, is });
  }

  /** Closes the TCP listener and its connections, and opens it again after `forMs`. */
  listenerRestart(node: string, forMs: number): void {
    this.apply({ type: 'listener-restart', node, forMs });
  }

  /** Lets a firewall forget the open TCP flows of one node, or all. New connections pass. */
  forgetFlows(node?: string): void {
    this.apply({ type: 'forget-flows', ...(node === undefined ? {} : { node }) });
  }

  /** With `short`, the process has too many open files to connect to others. `enough` ends it. */
  descriptors(node: string, are: 'short' | 'enough'): void {
    this.apply({ type: 'descriptors', node, are });
  }

  /** With `full`, the node has no room for the address of a new member. `roomy` ends it. */
  book(node: string, is: 'full' | 'roomy'): void {
    this.apply({ type: 'book', node, is });
  }

  /**
   * Lets the clock and all timers, also those of the program, run at `rate` times the true speed.
   */
  drift(node: string, rate: number): void {
    this.apply({ type: 'drift', node, rate });
  }

  /** Gives the machine a new address. The old address is dead and connections are lost. */
  move(node: string, address: Address): void {
    this.apply({ type: 'move', node, address });
  }

  /** Changes the wall clock by `byMs`, which may be negative. Timers are not affected. */
  wallJump(node: string, byMs: number): void {
    this.apply({ type: 'wall-jump', node, byMs });
  }
}
