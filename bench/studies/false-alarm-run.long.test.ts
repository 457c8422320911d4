import { expect, test } from 'vitest';
import { falseAlarmRun } from './false-alarm-run.ts';
import { DESIGN_NAMES } from '../../src/lab/designs/trial.ts';

test.each(DESIGN_NAMES)('%s: without loss there is no false alarm', (design) => {
  const result = falseAlarmRun({ design, nodes: 20, loss: 0, seed: 1, hours: 0.05 });
  expect(result).toMatchObject({ falseSuspicions: 0, falseDeaths: 0 });
  expect(result.messagesPerNodePerSecond).toBeGreaterThan(1);
  expect(falseAlarmRun({ design, nodes: 20, loss: 0, seed: 1, hours: 0.05 })).toEqual(result);
});

test('closed TCP ports change the run of a design that probes by TCP', () => {
  const traces = [undefined, { nodes: 5, how: 'rejects' }, { nodes: 5, how: 'drops' }] as const;
  const hashes = traces.map(
    (shut) =>
      falseAlarmRun({
        design: 'hearsay',
        nodes: 20,
        loss: 0.1,
        seed: 1,
        hours: 0.05,
        ...(shut && { shut }),
      }).traceHash,
  );
  expect(new Set(hashes).size).toBe(3);
});
