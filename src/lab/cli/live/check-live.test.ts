import { expect, test } from 'vitest';
import { parseScenario } from '../../../entries/sim.ts';
import { checkLive } from './check-live.ts';

test.each([
  ['converged', { start: 'converged' }, 'start: --live cannot do this: real agents have to join'],
  ['identities', { config: { identities: true } }, 'real agents need key files'],
  ['another design', { design: 'serf' }, 'design: --live cannot do this'],
])('real agents refuse a scenario: %s', (_, fields, message) => {
  const data = { nodes: 3, ...fields };
  expect(() => checkLive(parseScenario(data), data)).toThrow(message);
});
