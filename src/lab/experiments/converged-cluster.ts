import { Simulation } from '../../sim/simulation.ts';
import { cpuModelOf, LATENCY } from '../designs/trial.ts';
import type { DesignAdapter, MemberProtocol, Tuning } from '../designs/adapter.ts';

export interface ClusterSetting {
  readonly nodes: number;
  readonly loss: number;
  readonly cpu?: number;
}

export interface ClusterOptions extends ClusterSetting {
  readonly seed: number;
}

/** Starts the nodes n0, n1, … in one region. All know each other. */
export function convergedCluster<C, M, E, S, P extends MemberProtocol<M, E>>(
  adapter: DesignAdapter<C, M, E, S, P>,
  options: ClusterOptions,
  tuningOf: (node: number) => Tuning = () => ({}),
): Simulation<C, M, E, S, P> {
  const { loss, nodes, seed } = options;
  const network = { latency: LATENCY, loss };
  const simulation = new Simulation({
    design: adapter.design,
    seed,
    network,
    cpu: cpuModelOf(options),
  });
  for (let i = 0; i < nodes; i++) simulation.add(`n${i}`, adapter.config(`n${i}`, [], tuningOf(i)));
  adapter.introduce(simulation.hosts);
  return simulation;
}
