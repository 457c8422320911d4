import type { CutMode } from './partitions.ts';

/** `in`: to this node. `out`: from this node. */
export type Direction = 'in' | 'out';

/** Simulated faults at one live node. */
export interface ImpairmentSettings {
  /** Fraction of packets to lose, 0 to 1. */
  readonly loss?: number | undefined;
  /** Additional latency in milliseconds, at most 10,000. */
  readonly delayMs?: number | undefined;
  /** Random latency on top, at most 10,000 ms. Packets can then overtake each other. */
  readonly jitterMs?: number | undefined;
  /** Nodes to cut off: `ip:port`, or an IP address for all its ports. */
  readonly cut?: readonly string[] | undefined;
  /** Protocols to block. */
  readonly block?: readonly ('udp' | 'tcp')[] | undefined;
  /** `reject` refuses new connections at once instead of losing them. Default `drop`. */
  readonly mode?: CutMode | undefined;
  /** `out`: only sent packets and opened streams. `in`: only received ones. Default `both`. */
  readonly direction?: Direction | 'both' | undefined;
}
