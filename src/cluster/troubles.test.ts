import { expect, test } from 'vitest';
import { EventRouter, type NodeEvent } from '../membership/api/node-handle.ts';
import { SILENT } from '../core/logger.ts';
import type { NodeInstance } from './node-instance.ts';
import type { Platform } from './platform.ts';
import type { HearsayEvent } from './protocol/features.ts';
import { Troubles } from './troubles.ts';

type Event = HearsayEvent | NodeEvent;

function start() {
  let nowMs = 0;
  const timers = new Map<() => void, number>();
  const platform = {
    now: () => nowMs,
    after(delayMs: number, callback: () => void) {
      timers.set(callback, nowMs + delayMs);
      return () => void timers.delete(callback);
    },
  } as Platform;
  const marks: unknown[] = [];
  const protocol = { setTrouble: (_env: unknown, mark: unknown) => marks.push(mark) };
  const command = (_what: string, run: (protocol: unknown) => void): void => run(protocol);
  const instance = { phase: 'running', self: { quality: 'sound' }, command, waits: [] };
  const events = new EventRouter<Event>();
  const troubles = new Troubles(platform, SILENT, () => instance as unknown as NodeInstance);
  troubles.listenTo(events);
  const wait = (ms: number): void => {
    nowMs += ms;
    for (const [callback, atMs] of timers) if (atMs <= nowMs) callback();
  };
  const causes = (): string[] => troubles.list().map(({ cause }) => cause);
  return { causes, instance, marks, tell: events.dispatch, timers, troubles, wait };
}

const address = '10.0.0.1:7946';
const stamp = { type: 'stamp-refused', key: 'x', aheadMs: 1, from: address, count: 1 } as const;
const lack = { type: 'stream-trouble', reason: 'descriptors', address, count: 1 } as const;

test.each([
  ['disk', { type: 'saving-blocked', blocked: true, why: 'full' }],
  ['tcp-in', { type: 'streams-blocked', blocked: true, direction: 'in' }],
  ['tcp-out', { type: 'streams-blocked', blocked: true, direction: 'out' }],
  ['clock', { ...stamp, own: true }],
  ['refused', { type: 'identity-refused', fault: 'revoked', by: address, nodeId: '' }],
] as const)('%s is named until it ends, and the node keeps its keys', (cause, event) => {
  const { causes, marks, tell, troubles, wait } = start();
  tell(event);
  wait(100_000);
  expect([causes(), troubles.isDisabled, marks]).toEqual([[cause], false, []]);
  if ('blocked' in event) tell({ ...event, blocked: false });
  else wait(20_000);
  expect(causes()).toEqual([]);
});

test('the wrong clock of another member is no trouble of this node', () => {
  const { causes, tell } = start();
  tell({ ...stamp, own: false });
  expect(causes()).toEqual([]);
});

test('only a lasting lack of descriptors takes the keys away', () => {
  const { causes, marks, tell, troubles, wait } = start();
  for (const waitMs of [60_000, 10_000]) {
    tell(lack);
    expect(causes()).toEqual([]);
    wait(waitMs);
  }
  for (let i = 0; i < 4; i++) {
    tell(lack);
    wait(15_000);
  }
  expect([causes(), troubles.isDisabled, marks]).toEqual([['descriptors'], true, ['descriptors']]);
  wait(15_000);
  expect([causes(), troubles.isDisabled, marks]).toEqual([[], false, ['descriptors', undefined]]);
});

test('a suspected node stays ready, and the end of an instance leaves no timer', () => {
  const { causes, instance, tell, timers, troubles } = start();
  instance.self.quality = 'unsound';
  tell({ ...stamp, own: true });
  expect([causes(), troubles.isDisabled]).toEqual([['clock', 'suspected'], false]);
  instance.phase = 'stopped';
  tell({ type: 'instance-ended' });
  expect([causes(), timers.size]).toEqual([[], 0]);
});
