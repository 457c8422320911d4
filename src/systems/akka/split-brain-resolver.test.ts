import { expect, test } from 'vitest';
import type { Book } from '../../core/index.ts';
import type { AkkaMember, ClusterState } from './messages.ts';
import { SplitBrainResolver } from './split-brain-resolver.ts';

/** Peers 1 … 5, of which 1 cannot reach 4 and 5. */
const MEMBERS = [1, 2, 3, 4, 5].map((peer): AkkaMember => {
  return { peer, name: `n${peer}`, start: 0, status: 'up' };
});
const STATE: ClusterState = {
  members: new Map(MEMBERS.map((member) => [member.peer, member])),
  seen: new Set(),
  clock: new Map(),
  observations: new Map([[1, { version: 1, unreachable: new Set([4, 5]) }]]),
};
const BOOK = {} as Book;

test('the smaller side stops after 20 s without a change', () => {
  const resolver = new SplitBrainResolver(20_000);
  resolver.handleChange(0, 1);
  resolver.handleChange(5000, 2);
  expect(resolver.decide(STATE, 1, 24_000, BOOK)).toEqual([]);
  expect(resolver.decide(STATE, 1, 25_000, BOOK)).toEqual(MEMBERS.slice(3));
});

test('all stop if changes go on for 15 s longer', () => {
  const resolver = new SplitBrainResolver(20_000);
  for (let now = 0; now <= 35_000; now += 5000) {
    resolver.handleChange(now, 2);
    expect(resolver.decide(STATE, 1, now, BOOK)).toEqual([]);
  }
  expect(resolver.decide(STATE, 1, 36_000, BOOK)).toEqual(MEMBERS);
  resolver.handleChange(36_000, 0);
  expect(resolver.decide(STATE, 1, 37_000, BOOK)).toEqual([]);
});
