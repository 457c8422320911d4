import { expect, test } from 'vitest';
import { callers } from '../../../test/support/channel-callers.ts';
import type { Fault } from '../../sim/faults/fault.ts';
import type { Message } from '../../membership/wire/messages.ts';

const CUTS: Record<string, Fault> = {
  drops: { type: 'pair-cut', pairs: [['n1', 'n2']] },
  rejects: { type: 'pair-cut', pairs: [['n1', 'n2']], mode: 'reject' },
  'drops calls': { type: 'one-way-cut', from: ['n1'], to: ['n2'] },
  'drops replies': { type: 'one-way-cut', from: ['n2'], to: ['n1'] },
};

test.each(Object.keys(CUTS).flatMap((cut) => [0, 4].map((calls) => [cut, calls] as const)))(
  'post finds and keeps a relay if a link %s after %i calls',
  (cut, calls) => {
    const { call, isRelayed, simulation } = callers();
    call(calls);
    simulation.apply(CUTS[cut]!);
    call(6);
    expect([call(60), isRelayed()]).toEqual([{ taken: 60, replies: 60 }, [true, true]]);
    simulation.apply({ type: 'heal' });
    call(40);
    expect([call(4), isRelayed()]).toEqual([{ taken: 4, replies: 4 }, [false, false]]);
  },
);

test.each([{ count: 100 }, { count: 5, latencyMs: 60 }])('post finds a relay with %o', (size) => {
  const { call, simulation } = callers(size);
  simulation.apply(CUTS['drops']!);
  call(8);
  expect(call(10)).toEqual({ taken: 10, replies: 10 });
});

test('post finds another relay if the first one is cut off, too', () => {
  const { call, simulation } = callers({ count: 4 });
  for (const other of ['n0', 'n3']) {
    simulation.apply({ type: 'heal' });
    simulation.apply({ type: 'pair-cut', pairs: ['n2', other].map((name) => ['n1', name]) });
    call(20);
    expect(call(10)).toEqual({ taken: 10, replies: 10 });
  }
});

test('the search for a relay ends soon after the last call', () => {
  const { call, simulation } = callers();
  simulation.apply(CUTS['drops']!);
  call(10);
  simulation.run(3000);
  const types = new Set<string>();
  simulation.observeMessages({
    handleSend: (message) => types.add((message as Message).type),
    handleReceipt() {},
  });
  simulation.run(5000);
  expect([...types].filter((type) => /^(channel|direct)/.test(type))).toEqual([]);
});
