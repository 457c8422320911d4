import { expect, test } from 'vitest';
import { hearsay } from '../../src/cluster/protocol/index.ts';
import { hearsayConfig } from '../../src/membership/contract/config.ts';
import { randomScenario } from '../../src/lab/verify/search/random-scenario.ts';
import { Simulation } from '../../src/sim/simulation.ts';
import { expectKeptPromises } from './kept-promises.ts';

test('nothing breaks a promise in 2 random scenarios', () => {
  expectKeptPromises({ from: 1, to: 2 });
});

interface Modes {
  readonly wire?: boolean;
  readonly freeze?: boolean;
  readonly checkRoutes?: boolean;
  readonly queue?: 'heap';
}

function traceOf(seed: number, modes: Modes = {}): string {
  const { config, faults, network, nodes, untilMs } = randomScenario({
    seed,
    design: 'hearsay',
    build: 'test',
    nodes: 12,
  });
  const simulation = new Simulation({ design: hearsay, seed, network, ...modes });
  if (typeof nodes === 'number') throw new Error('nodes have names');
  for (const { name, member = name, ...place } of nodes) {
    simulation.add(name, hearsayConfig({ ...config, name: member }), { member, ...place });
  }
  for (const fault of faults) if (fault.type !== 'command') simulation.schedule(fault.atMs, fault);
  simulation.runUntil(untilMs);
  return simulation.traceHash;
}

test('the trace of a random scenario is the same in every mode', () => {
  for (const seed of [99, 100]) {
    const trace = traceOf(seed);
    const modes: Modes[] = [{ queue: 'heap' }, { wire: true }, { freeze: true }];
    for (const mode of [...modes, { checkRoutes: true }]) {
      expect(traceOf(seed, mode)).toBe(trace);
    }
  }
});
