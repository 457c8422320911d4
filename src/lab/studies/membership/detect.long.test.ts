import { expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { detect, type DetectOptions } from './detect.ts';
import { DESIGN_NAMES } from '../../designs/trial.ts';

const one: DetectOptions = { design: 'heartbeat', nodes: 30, crash: 1, loss: 0, seed: 1 };

test('heartbeat: suspect after 5 s without heartbeats, dead after 10 s', () => {
  const result = detect(one);
  expect(result.firstSuspectedMs).toBeGreaterThan(4000); // The last heartbeat was up to 1 s ago.
  expect(result.firstSuspectedMs).toBeLessThan(6000);
  expect(result.firstDeadMs).toBeGreaterThan(9000);
  expect(result.firstDeadMs).toBeLessThan(11_000);
  expect(result.allDeadMs).toBeGreaterThanOrEqual(result.firstDeadMs!);
  expect(result.allDeadMs).toBeLessThan(14_000);
});

test.each(DESIGN_NAMES)(
  '%s: all nodes detect a crash, and without loss there is no false alarm',
  (design) => {
    const result = detect({ ...one, design, crash: 3 });
    expect(result.allDeadMs).not.toBeNull();
    expect(result).toMatchObject({
      falseSuspicions: 0,
      falseDeaths: 0,
      falseSuspicionViews: 0,
      falseDeathViews: 0,
    });
    expect(detect({ ...one, design, crash: 3 })).toEqual(result);
  },
);

test('heartbeat: push-pull sends three lists and receives three, twice a second', () => {
  const { messagesPerNodePerSecond } = detect({ ...one, crash: 0 });
  expect(messagesPerNodePerSecond).toBeCloseTo(12, 0); // 30 members fill one packet.
});

test('without a crash nothing is detected; one node must survive', () => {
  const result = detect({ ...one, nodes: 3, crash: 0 });
  expect([result.firstSuspectedMs, result.firstDeadMs, result.allDeadMs]).toEqual([
    null,
    null,
    null,
  ]);
  expect(() => detect({ ...one, nodes: 3, crash: 3 })).toThrow(withCode('BAD_OPTION', /^crash: /));
});

test('false alarms are counted, here with heavy loss', () => {
  const result = detect({ ...one, nodes: 10, crash: 0, loss: 0.97 });
  expect(result.falseSuspicions).toBeGreaterThan(0);
  expect(result.falseDeaths).toBeGreaterThan(0);
  expect(result.falseSuspicionViews).toBeGreaterThanOrEqual(result.falseSuspicions);
  expect(result.falseDeathViews).toBeGreaterThanOrEqual(result.falseDeaths);
});

test('a power failure takes longer to detect than a crash that refuses connections', () => {
  const crashed = detect({ ...one, design: 'hearsay' });
  const silent = detect({ ...one, design: 'hearsay', powerOff: true });
  expect(silent.allDeadMs).toBeGreaterThan(2 * crashed.allDeadMs!);
});

test.each([false, true])(
  'the last two members know within 15 s that all others crashed (machines off: %s)',
  (powerOff) => {
    for (let seed = 1; seed <= 5; seed++) {
      const result = detect({ design: 'hearsay', nodes: 60, crash: 58, powerOff, loss: 0, seed });
      expect(result.allDeadMs).toBeLessThan(15_000);
    }
  },
);
