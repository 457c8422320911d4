import type { CutMode } from './partitions.ts';

/** `in`: to this node. `out`: from this node. */
export type Direction = 'in' | 'out';

/** Simulated network faults on one live node. */
export interface ImpairmentSettings {
  /** Fraction of packets to drop, from 0 to 1. */
  readonly loss?: number | undefined;
  /** Additional latency in milliseconds, at most 10,000. */
  readonly delayMs?: number | undefined;
  /** Extra random latency, at most 10,000 ms. This can reorder packets. */
  readonly jitterMs?: number | undefined;
  /** Nodes to cut off: `ip:port`, or an IP address for all its ports. */
  readonly cut?: readonly string[] | undefined;
  /** Protocols to block. */
  readonly block?: readonly ('udp' | 'tcp')[] | undefined;
  /** `reject` refuses new connections immediately instead of dropping them. Default: `drop`. */
  readonly mode?: CutMode | undefined;
  /** `out` affects only outgoing packets and streams, `in` only incoming ones. Default: `both`. */
  readonly direction?: Direction | 'both' | undefined;
}
