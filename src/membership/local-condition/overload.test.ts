import { expect, test } from 'vitest';
import type { Peer } from '../../core/index.ts';
import type { SharedConfig } from '../contract/process-shared-data.ts';
import { Overload } from './overload.ts';

const [A, B, C] = [1, 2, 3] as Peer[] as [Peer, Peer, Peer];

function node({ live = 100, adaptivePace = true } = {}) {
  const config = { adaptivePace, gossipIntervalMs: 200, probeTimeoutMs: 500 } as SharedConfig;
  const overload = new Overload({ config, roster: { live } });
  let now = 0;
  return {
    overload,
    timer: (lateMs: number): void => {
      now += 1000 + lateMs;
      overload.noteTimer(now, now - lateMs);
    },
    reply: (from: Peer, tookMs: number): void => {
      now += Math.max(1000, tookMs);
      overload.noteReply(now, from, now - tookMs);
    },
  };
}

test('one pause changes nothing, however many timers and replies it delays', () => {
  const { overload } = node();
  for (const dueMs of [100, 200, 1000]) overload.noteTimer(10_000, dueMs);
  for (const peer of [A, B, C]) overload.noteReply(10_000, peer, 50);
  expect([overload.delayMs, overload.lagFactor, overload.stretch(500)]).toEqual([0, 1, 500]);
});

test('one member that delays all its replies changes nothing', () => {
  const { overload, reply } = node();
  for (const peer of [A, A, B, A, C, A, A]) reply(peer, peer === A ? 5000 : 1);
  expect(overload.delayMs).toBe(0);
});

test('late replies of two members stretch deadlines, but not the pause between probes', () => {
  const { overload, reply } = node();
  for (const peer of [A, B]) reply(peer, 2000);
  expect(overload.stretch(500)).toBeGreaterThan(2000);
  expect(500 * overload.probeLagFactor).toBeGreaterThan(2000);
  expect(overload.ownLagFactor).toBe(1);
});

test('slightly late timers slow down only a large cluster', () => {
  const factors = [100, 10].map((live) => {
    const { overload, timer } = node({ live });
    for (let i = 0; i < 5; i++) timer(120);
    return overload.lagFactor;
  });
  expect(factors).toEqual([7, 1]);
});

test('an overload that never ends leaves deadlines bounded', () => {
  const { overload, timer } = node();
  for (let i = 0; i < 100; i++) timer(60_000);
  expect([overload.stretch(500), overload.lagFactor]).toEqual([16_500, 64]);
});

test('the longest delay is gone after eleven timers that are on time', () => {
  const { overload, timer } = node();
  for (let i = 0; i < 5; i++) timer(60_000);
  for (let i = 0; i < 11; i++) timer(0);
  expect([overload.delayMs, overload.lagFactor]).toEqual([0, 1]);
});

test('adaptivePace: false turns the measure off', () => {
  const { overload, reply, timer } = node({ adaptivePace: false });
  for (const peer of [A, B, C]) {
    timer(2000);
    reply(peer, 2000);
  }
  expect(overload.delayMs).toBe(0);
});
