import { expect, test } from 'vitest';
import { SCENARIO_DESIGNS } from '../../src/lab/designs/scenario-designs.ts';
import { randomScenario } from '../../src/lab/verify/search/random-scenario.ts';
import { runScenario } from '../../src/sim/scenario/run-scenario.ts';
import { agedCluster } from './aged-cluster.ts';

const OLD = { tombstones: 16_000, crashed: 300, keys: 3 };

test.each([2, 5, 50])('an old cluster of %i knows every crash within a second', (members) => {
  const { crash, join, running, simulation } = agedCluster(members, OLD);
  for (let round = 0; round < 4; round++) {
    expect(crash()).toBeLessThanOrEqual(1000);
    join();
    simulation.run(10_000);
  }
  expect(running().at(-1)!.protocol.data.get('departed-299', 'online/2')).toBeDefined();
});

test('an old cluster still probes each member, and finds a power failure', () => {
  const { running, simulation } = agedCluster(5, OLD);
  simulation.apply({ type: 'power-off', node: 'n3' });
  simulation.run(15_000);
  expect(running().map(({ protocol }) => protocol.live)).toEqual([4, 4, 4, 4]);
});

test.each([1, 2, 3])('the guarantees hold in the aged scenario %i', (seed) => {
  const scenario = randomScenario({
    seed,
    design: 'hearsay',
    faults: 'aged',
    nodes: 3,
    build: 'test',
  });
  expect(runScenario(scenario, SCENARIO_DESIGNS).violations).toEqual([]);
});
