import { expect, test } from 'vitest';
import { parseScenario } from '../../../sim/scenario/parse-scenario.ts';
import { SCENARIO_DESIGNS } from '../scenario-designs.ts';
import { randomScenario } from '../../verify/search/random-scenario.ts';

test('all commands of the random search are accepted', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const scenario = randomScenario({ seed, design: 'hearsay', build: 'test' });
    expect(() => parseScenario(scenario, SCENARIO_DESIGNS)).not.toThrow();
  }
});
