import { expect, test } from 'vitest';
import { cpuMsFor, fitCosts, type CostsMs } from './fit-costs.ts';

const PRESENT: CostsMs = {
  starts: 6,
  wakeUps: 0.2,
  timers: 0.01,
  messages: 0.1,
  bytes: 0.001,
  connections: 1,
  events: 0.02,
};

function samplesFor(costs: CostsMs) {
  const loads = [{ messages: 100 }, { connections: 10 }, { messages: 50, connections: 5 }];
  return loads.map((load) => ({ work: load, cpuMs: cpuMsFor(load, costs) }));
}

test('finds the costs that the samples separate', () => {
  const fitted = fitCosts(samplesFor({ ...PRESENT, messages: 0.05, connections: 2 }), PRESENT);
  expect(fitted.messages).toBeCloseTo(0.05, 2);
  expect(fitted.connections).toBeCloseTo(2, 1);
});

test('scales the other costs with the speed of the machine', () => {
  const fitted = fitCosts(samplesFor({ ...PRESENT, messages: 0.2, connections: 2 }), PRESENT);
  expect(fitted.starts).toBeCloseTo(12, 1);
});
