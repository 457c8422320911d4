import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { episodesOf } from './episodes.ts';
import { parseScenario } from './parse-scenario.ts';

const throttle = { atMs: 10, type: 'throttle', node: 'n1' };

test.each([
  [0.1, { quota: 0.1 }],
  ['10%', { quota: 0.1 }],
  [{}, {}],
  [
    { quota: '50%', cores: 2 },
    { quota: 0.5, cores: 2 },
  ],
])('cpu: %j is a model', (cpu, model) => {
  expect(parseScenario({ nodes: 2, cpu }).cpu).toEqual(model);
});

test('a scenario without cpu gets no such field, which would change the ids of its runs', () => {
  expect(parseScenario({ nodes: 2 })).not.toHaveProperty('cpu');
});

test.each([
  [{ cpu: 0 }, 'cpu: expected a share of a core'],
  [{ cpu: 2 }, 'cpu: expected a share of a core'],
  [{ cpu: '100m' }, 'cpu: expected a share of a core'],
  [{ cpu: { quota: 0 } }, 'cpu.quota: expected a share of a core'],
  [{ cpu: { cores: 0 } }, 'cpu.cores: expected'],
  [{ cpu: { processes: 1.5 } }, 'cpu.processes: expected'],
  [{ cpu: { core: 1 } }, 'did you mean `cores`?'],
  [{ timeline: [{ ...throttle, quota: 0 }] }, 'timeline[0].quota: expected a share of a core'],
])('%j is refused', (fields, message) => {
  expect(() => parseScenario({ nodes: 2, ...fields })).toThrow(withCode('BAD_OPTION', message));
});

test('a throttle lasts until the next quota, even across a restart', () => {
  const timeline = [
    { atMs: 5, type: 'crash', node: 'n1', forMs: 10 },
    { ...throttle, quota: '10%', forMs: 30 },
    { ...throttle, atMs: 20, quota: 0.5, forMs: 10 },
  ];
  const episodes = episodesOf(parseScenario({ nodes: 2, timeline }).faults, 'throttle');
  expect(episodes.map(({ fromMs, start, toMs }) => [fromMs, toMs, start.quota])).toEqual([
    [10, 20, 0.1],
    [20, 30, 0.5],
    [30, 40, 0.1],
  ]);
});
