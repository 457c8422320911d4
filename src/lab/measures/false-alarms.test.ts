import { expect, test } from 'vitest';
import type { StatusChange, Verdict } from '../designs/status-change.ts';
import { FalseAlarms } from './false-alarms.ts';

/** Three nodes; `report` lets one of them report a status of node 2. */
function observe(hasFault?: (node: number) => boolean): {
  readonly alarms: FalseAlarms;
  readonly report: (viewer: number, verdict: Verdict, counter?: number) => void;
} {
  let listener: (viewer: number, change: StatusChange | undefined) => void = () => {};
  const source = {
    size: 3,
    nodeOf: Number,
    watch: (added: typeof listener): void => void (listener = added),
  };
  return {
    alarms: new FalseAlarms(source, hasFault),
    report: (viewer, verdict, counter = 0) => {
      listener(viewer, { verdict, name: '2', start: 1, counter, peer: 7 });
    },
  };
}

test('an alarm about one incarnation counts once, with the nodes that believed it', () => {
  const { alarms, report } = observe();
  report(0, 'suspect');
  report(1, 'suspect');
  report(1, 'suspect', 1);
  report(1, 'dead', 1);
  expect(alarms.counts).toEqual({
    falseSuspicions: 2,
    falseDeaths: 1,
    falseSuspicionViews: 3,
    falseDeathViews: 1,
  });
});

test('a right alarm stays right if others learn of it after the fault', () => {
  let isPaused = true;
  const { alarms, report } = observe((node) => isPaused && node === 2);
  report(0, 'suspect');
  isPaused = false;
  report(1, 'suspect');
  expect(alarms.counts.falseSuspicions).toBe(0);
  report(1, 'suspect', 1);
  expect(alarms.counts.falseSuspicions).toBe(1);
});
