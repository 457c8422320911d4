import { expect, test } from 'vitest';
import { withCode } from '../../test/support/with-code.ts';
import { SimulatorBenchmark } from './speed.ts';
import { DESIGN_NAMES } from '../../src/lab/designs/trial.ts';

test.each(DESIGN_NAMES)('%s: the two phases are counted separately', (design) => {
  const run = new SimulatorBenchmark({ design, seed: 1, nodes: 20, crash: 2, seconds: 30 });
  const [quiet, storm] = [run.quiet(), run.storm()];
  expect([quiet.virtualSeconds, storm.virtualSeconds]).toEqual([10, 20]);
  for (const phase of [quiet, storm]) {
    expect(phase.events).toBeGreaterThan(0);
    expect(phase.eventsPerNodePerSecond).toBeCloseTo(phase.events / 20 / phase.virtualSeconds, 9);
  }
});

test('some nodes must survive, and the run must be longer than its first phase', () => {
  const options = { design: 'heartbeat', seed: 1, nodes: 5 } as const;
  expect(() => new SimulatorBenchmark({ ...options, crash: 5 })).toThrow(
    withCode('BAD_OPTION', 'crash'),
  );
  expect(() => new SimulatorBenchmark({ ...options, crash: 1, seconds: 10 })).toThrow(
    withCode('BAD_OPTION', '10 s'),
  );
});
