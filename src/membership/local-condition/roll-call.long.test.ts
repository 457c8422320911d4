import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { ROLL_CALL_SEQ } from '../wire/sequence-numbers.ts';

/** A node that was just accused, among members of which only the first ones answer. */
function accused(others: number, answering: number): IsolatedNode {
  const names = Array.from({ length: others }, (_, i) => `m${i}`);
  const world = new IsolatedNode().startAmong(...names);
  for (const name of names.slice(answering)) world.responsive.delete(name);
  world.gossip('m0', world.updateAboutSelf('suspect', {}, ['m0']));
  return world;
}

function pingsOf(world: IsolatedNode): number {
  return world.sentOf('ping').filter(({ message }) => message.seq === ROLL_CALL_SEQ).length;
}

test.each([
  [30, 30, 30],
  [1000, 1000, 24],
  [29, 14, 29],
])(
  'among %i members of which %i answer, one round of %i pings is enough',
  (others, answering, pings) => {
    const world = accused(others, answering);
    world.run(2000);
    expect(pingsOf(world)).toBe(pings);
  },
);

test.each([
  [15, 'sound'],
  [14, 'unsound'],
])('a node of 31 that reaches %i others for a long time is %s', (answering, quality) => {
  const world = accused(30, answering);
  world.run(9000);
  world.gossip('m0', world.updateAboutSelf('suspect', {}, ['m0']));
  expect(world.node.self.quality).toBe(quality);
});

test('a member that never answers gets five pings, and two in each repetition', () => {
  const world = accused(30, 10);
  const pings = () =>
    world.sentOf('ping', 'm20').filter(({ message }) => message.seq === ROLL_CALL_SEQ);
  world.run(1500);
  expect(pings()).toHaveLength(5);
  world.run(2000);
  expect(pings()).toHaveLength(7);
});

test('a failed spot check is followed by the full sample', () => {
  const world = accused(1000, 100);
  world.run(600);
  expect(pingsOf(world)).toBe(24 + 128);
});

test('an overloaded node abandons its roll call', () => {
  const world = accused(100, 10);
  for (let i = 0; i < 3; i++) {
    world.stall(300);
    world.run(1);
  }
  world.clearEffects();
  world.run(500);
  expect(pingsOf(world)).toBe(0);
});

test('the ack of a roll call carries no updates', () => {
  const world = accused(5, 5);
  world.receive('m1', { type: 'ping', seq: ROLL_CALL_SEQ, updates: [] });
  expect(world.sentOf('ack', 'm1').map(({ message }) => message.updates)).toEqual([[]]);
});

test('accusations count without a fault of this node only if no other member refutes', () => {
  const qualities = [false, true].map((isShared) => {
    const world = accused(9, 9);
    const refuted = world.update('m8', 'alive', { incarnation: 1 });
    if (isShared) world.gossip('m1', world.suspicion('m8', ['m1']), refuted);
    for (const by of ['m1', 'm2']) world.gossip(by, world.updateAboutSelf('suspect', {}, [by]));
    return world.node.self.quality;
  });
  expect(qualities).toEqual(['unsound', 'sound']);
});
