import type { LatencyModel } from '../../src/core/network/latency.ts';

export interface Network {
  readonly loss?: number;
  readonly latency?: LatencyModel;
}

/** The conditions under which convergence is measured, by name. */
export const NETWORKS: Readonly<Record<string, Network>> = {
  'no loss': {},
  '1 % loss': { loss: 0.01 },
  '5 % loss': { loss: 0.05 },
  '1 to 20 ms of latency': { latency: { type: 'uniform', minMs: 1, maxMs: 20 } },
};
