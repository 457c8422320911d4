import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import type { HearsayConfig } from '../contract/config.ts';

const OTHERS = ['b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'];

/** Ten members, of which b suspects x, received 1 s after the start. No member replies. */
function suspected(
  config: Partial<HearsayConfig> = {},
  accusers: readonly string[] = ['b'],
  others: readonly string[] = OTHERS,
): IsolatedNode {
  // So long that this node sends no probe of its own.
  const world = new IsolatedNode({
    probeIntervalMs: 1000,
    reconnectIntervalMs: 86_400_000,
    exchangeIntervalMs: 86_400_000,
    ...config,
  }).startAmong('x', ...others);
  world.responsive.delete('x');
  world.sendRegularly('b');
  world.runTo(1000);
  world.gossip('b', world.suspicion('x', accusers));
  return world;
}

/** Time in ms from the suspicion until x is declared dead; undefined if it is not. */
function deadAfter(world: IsolatedNode, maxMs: number): number | undefined {
  const beginMs = world.elapsedMs;
  for (let ms = 0; ms <= maxMs; ms += 10) {
    if (world.status('x') === 'dead') return world.elapsedMs - beginMs;
    world.run(10);
  }
  return undefined;
}

/** Prevents confirmations by this node's own probes. */
const SELDOM = { probeIntervalMs: 100_000, suspicionAlpha: 0.1 } as const;
// α = 0.1 and an interval of 100 s: Min = 10 s, Max = 60 s, Min / 8 = 1.25 s.

test('one accuser with a timeout: dead after Max, declared by this node', () => {
  const world = suspected(SELDOM);
  world.run(59_990);
  expect(world.status('x')).toBe('suspect');
  world.run(20);
  expect(world.status('x')).toBe('dead');
  const [event] = world.eventsOf('member-failed');
  expect(event).toMatchObject({
    member: { name: 'x', status: 'dead' },
    accusers: [{ by: 'b', met: 'silence' }],
    own: true,
  });
  world.run(300);
  expect(world.updatesSent('x').at(-1)).toMatchObject({ status: 'dead', accusers: [{ by: 'b' }] });
});

test('the own timeout counts, also if another entry at that address has left', () => {
  const world = suspected(SELDOM);
  const { nodeId } = world.node.info;
  world.gossip('b', world.update('ghost', 'alive', { nodeId, peer: world.env.self }));
  expect(world.status('ghost')).toBe('left');
  world.run(60_000);
  expect(world.status('x')).toBe('dead');
});

// K = 3: 60 − 50 · log(C + 1) / log 4 for C = 1, 2, 3 confirmations.
test.each([
  [['b', 'c'], 35_000],
  [['b', 'c', 'd'], 20_376],
  [['b', 'c', 'd', 'e'], 10_000],
  [['b', 'c', 'd', 'e', 'f'], 10_000],
])('accusers %j: dead after %d ms', (accusers, ms) => {
  const after = deadAfter(suspected(SELDOM, accusers), 70_000);
  expect(Math.abs(after! - ms)).toBeLessThanOrEqual(10);
});

test('later confirmations shorten the suspicion, counted from its start', () => {
  const world = suspected(SELDOM);
  world.run(5000);
  world.gossip('c', world.suspicion('x', ['c']));
  const [, again] = world.eventsOf('member-suspected');
  expect(again).toMatchObject({ again: true, accusers: [{ by: 'b' }, { by: 'c' }] });
  expect(Math.abs(deadAfter(world, 60_000)! - 30_000)).toBeLessThanOrEqual(10);
});

test('a confirmation after its new deadline still allows the final probe', () => {
  const world = suspected(SELDOM);
  world.run(15_000);
  world.clearEffects();
  world.gossip('c', world.suspicion('x', ['c', 'd', 'e']));
  world.run(0);
  expect(world.sentOf('ping', 'x')).toHaveLength(1);
  world.run(499);
  expect(world.status('x')).toBe('suspect');
  world.run(2);
  expect(world.status('x')).toBe('dead');
});

test('a repeated accuser is not a confirmation', () => {
  const world = suspected(SELDOM);
  world.gossip('c', world.suspicion('x', ['b']));
  expect(world.eventsOf('member-suspected')).toHaveLength(1);
  expect(Math.abs(deadAfter(world, 70_000)! - 60_000)).toBeLessThanOrEqual(10);
});

test('a confirmed suspicion is broadcast with all accusers', () => {
  const world = suspected(SELDOM);
  world.run(1000);
  world.clearEffects();
  world.gossip('c', world.suspicion('x', ['c']));
  world.run(300);
  expect(world.updatesSent('x')[0]?.accusers.map(({ by }) => by)).toEqual(['b', 'c']);
});

test('a refusal replaces the timeout of the same accuser', () => {
  const world = suspected(SELDOM, ['b', 'c:refused', 'd:refused']);
  world.run(1000);
  world.gossip('c', world.suspicion('x', ['b:gone']));
  // An eighth of Min ends in 250 ms, but the final probe has 500 ms.
  expect(Math.abs(deadAfter(world, 70_000)! - 500)).toBeLessThanOrEqual(10);
});

test('three accusers with refusals: an eighth of Min', () => {
  const world = suspected(SELDOM, ['b:refused', 'c:gone', 'd:refused']);
  expect(Math.abs(deadAfter(world, 70_000)! - 1250)).toBeLessThanOrEqual(10);
});

test('with refusal off, three refusals are three confirmations', () => {
  const world = suspected({ ...SELDOM, refusal: false }, ['b:refused', 'c:gone', 'd:refused']);
  expect(Math.abs(deadAfter(world, 70_000)! - 20_376)).toBeLessThanOrEqual(10);
});

test('with dynamicSuspicion off, the timeout is always Min', () => {
  const one = deadAfter(suspected({ ...SELDOM, dynamicSuspicion: false }), 70_000);
  const two = deadAfter(suspected({ ...SELDOM, dynamicSuspicion: false }, ['b', 'c']), 70_000);
  expect(Math.abs(one! - 10_000)).toBeLessThanOrEqual(10);
  expect(two).toBe(one);
});

test('at most K + 1 accusers are kept and broadcast', () => {
  const world = suspected(SELDOM, ['b', 'c', 'd', 'e', 'f', 'g', 'h']);
  expect(world.eventsOf('member-suspected')[0]?.accusers.map(({ by }) => by)).toEqual([
    'b',
    'c',
    'd',
    'e',
  ]);
});

// The final probe.

test('one probe timeout before the deadline, a final probe is sent by packet and by stream', () => {
  const world = suspected(SELDOM);
  world.clearEffects();
  world.run(59_490);
  expect([...world.sentOf('ping', 'x'), ...world.sentOf('probe', 'x')]).toEqual([]);
  world.run(20);
  const questions = [...world.sentOf('ping', 'x'), ...world.sentOf('probe', 'x')];
  expect(questions.map(({ message }) => message.type)).toEqual(['ping', 'probe']);
  for (const { message } of questions) {
    expect(message.updates[0]).toMatchObject({ status: 'suspect', info: { name: 'x' } });
  }
});

test('a reply to the final probe prevents the death', () => {
  const world = suspected(SELDOM);
  world.run(59_600);
  const { seq } = world.sentOf('ping', 'x').at(-1)!.message;
  world.receive('x', {
    type: 'ack',
    seq,
    updates: [world.update('x', 'alive', { incarnation: 1 })],
  });
  world.run(5000);
  expect(world.status('x')).toBe('alive');
  expect(world.eventsOf('member-refuted')).toMatchObject([
    { member: { status: 'alive', counter: 1 }, before: { status: 'suspect', counter: 0 } },
  ]);
});

test('a suspicion shorter than the probe timeout starts with the final probe', () => {
  const world = suspected({}, ['b:refused', 'c:refused', 'd:refused']); // 500 ms.
  world.clearEffects();
  world.run(1);
  expect(world.sentOf('ping', 'x')).toHaveLength(1);
  expect(world.sentOf('probe', 'x')).toHaveLength(0); // Its port has refused three members.
});

test('the final probe is sent once, however many confirmations follow', () => {
  const world = suspected(SELDOM);
  world.run(59_600);
  world.clearEffects();
  world.gossip('c', world.suspicion('x', ['c']));
  world.run(5000);
  expect(world.status('x')).toBe('dead');
  expect(world.sentOf('ping', 'x')).toEqual([]);
});

test('with lastQuestion off, there is no final probe', () => {
  const world = suspected({ ...SELDOM, lastQuestion: false });
  world.clearEffects();
  world.run(60_010);
  expect(world.status('x')).toBe('dead');
  expect([...world.sentOf('ping', 'x'), ...world.sentOf('probe', 'x')]).toEqual([]);
});

test('with streamProbe off, the final probe is one packet', () => {
  const world = suspected({ ...SELDOM, streamProbe: false });
  world.run(59_600);
  expect([world.sentOf('ping', 'x').length, world.sentOf('probe', 'x').length]).toEqual([1, 0]);
});

test('after a refutation by any member, the final probe has six pings and the same end', () => {
  const world = suspected(SELDOM);
  world.gossip('c', world.suspicion('d', ['c']), world.update('d', 'alive', { incarnation: 1 }));
  world.run(59_990);
  expect([world.sentOf('ping', 'x').length, world.status('x')]).toEqual([6, 'suspect']);
  world.run(20);
  expect(world.status('x')).toBe('dead');
});

test('after a refutation by any member, a reported death by timeouts is checked first', () => {
  const world = suspected(SELDOM);
  world.run(30_000);
  world.gossip('c', world.suspicion('d', ['c']), world.update('d', 'alive', { incarnation: 1 }));
  world.gossip('c', { ...world.suspicion('x', ['c']), status: 'dead' });
  expect(world.status('x')).toBe('suspect');
});

test('a crash is checked first only if its reporter has just refuted', () => {
  const world = suspected(SELDOM);
  world.gossip('c', world.suspicion('d', ['c']), world.update('d', 'alive', { incarnation: 1 }));
  world.gossip('d', world.update('e', 'dead'));
  world.gossip('c', world.update('f', 'dead'));
  expect([world.status('e'), world.status('f')]).toEqual(['suspect', 'dead']);
});

test('a silence that ends just before the deadline leaves time for the refutation', () => {
  const world = suspected(SELDOM);
  world.silenceOthers();
  world.run(59_995);
  world.gossip('b');
  world.run(400);
  expect(world.status('x')).toBe('suspect');
  world.gossip('b');
  world.run(110);
  expect(world.status('x')).toBe('dead');
});

// Refutation.

test('a refutation ends the suspicion and its timers', () => {
  const world = suspected(SELDOM);
  world.run(1000);
  world.gossip('c', world.update('x', 'alive', { incarnation: 1 }));
  world.run(100_000);
  expect(world.status('x')).toBe('alive');
  expect(world.eventsOf('member-failed')).toEqual([]);
});

test('an old suspicion after its refutation is ignored', () => {
  const world = suspected(SELDOM);
  world.gossip('c', world.update('x', 'alive', { incarnation: 1 }));
  world.gossip('d', world.suspicion('x', ['d']));
  expect(world.status('x')).toBe('alive');
});

test('a new suspicion after a refutation has the full timeout', () => {
  const world = suspected(SELDOM);
  world.run(50_000);
  world.gossip('c', world.update('x', 'alive', { incarnation: 1 }));
  world.gossip('c', world.suspicion('x', ['c'], { incarnation: 1 }));
  expect(Math.abs(deadAfter(world, 70_000)! - 60_000)).toBeLessThanOrEqual(10);
});

// The option pauseGuard.

test('a node paused at the deadline probes again and postpones the death', () => {
  const world = suspected(SELDOM);
  world.run(30_000);
  world.clearEffects();
  world.stall(40_000);
  expect(world.status('x')).toBe('suspect');
  expect(world.sentOf('ping', 'x').length).toBeGreaterThan(0);
  world.run(999);
  expect(world.status('x')).toBe('suspect');
  world.run(2);
  expect(world.status('x')).toBe('dead');
});

test('a refutation after the pause counts', () => {
  const world = suspected(SELDOM);
  world.stall(70_000);
  world.run(100);
  world.gossip('c', world.update('x', 'alive', { incarnation: 1 }));
  world.run(5000);
  expect(world.status('x')).toBe('alive');
});

test('a timeout that is only a little late declares the death', () => {
  const world = suspected(SELDOM);
  world.run(59_800);
  world.stall(600);
  expect(world.status('x')).toBe('dead');
});

test('with pauseGuard off, the death is declared at once', () => {
  const world = suspected({ ...SELDOM, pauseGuard: false, lastQuestion: false });
  world.stall(70_000);
  expect(world.status('x')).toBe('dead');
});

// The option accusers.

test('with accusers 3, a death needs three accusers', () => {
  const world = suspected({ ...SELDOM, accusers: 3 }, ['b', 'c']);
  expect(deadAfter(world, 90_000)).toBe(undefined);
  world.gossip('d', world.suspicion('x', ['d']));
  // At the next check, one interval later.
  expect(deadAfter(world, 101_000)).toBeLessThanOrEqual(100_010);
});

test('with accusers 3, a death in a push-pull counts if only accusers are missing', () => {
  const world = suspected({ ...SELDOM, accusers: 3 });
  const tell = (): void => {
    const news = [{ ...world.suspicion('x', []), status: 'dead' } as const];
    world.receive('c', { type: 'page', updates: news, last: true, wantsReply: false });
  };
  tell();
  expect(world.status('x')).toBe('suspect');
  expect(deadAfter(world, 90_000)).toBe(undefined);
  tell();
  expect(world.status('x')).toBe('dead');
});

test('with accusers 5 and three members, all others are enough', () => {
  const world = suspected({ ...SELDOM, accusers: 5 }, ['b'], ['b']);
  expect(deadAfter(world, 50_000)).toBe(undefined); // Min is over after 10 s.
  world.gossip('b', world.suspicion('x', ['b', 'self']));
  expect(deadAfter(world, 101_000)).toBeDefined();
});

test('with accusers 3, suspected members are not needed', () => {
  const world = suspected({ ...SELDOM, accusers: 3 }, ['self'], ['b']);
  world.gossip('b', world.suspicion('b', ['self']));
  expect(deadAfter(world, 101_000)).toBeDefined();
});

test('with accusers above K + 1, as many accusers are kept', () => {
  const world = suspected({ ...SELDOM, accusers: 5 }, ['b', 'c', 'd', 'e']);
  expect(deadAfter(world, 90_000)).toBe(undefined);
  world.gossip('d', world.suspicion('x', ['g']));
  expect(deadAfter(world, 101_000)).toBeDefined();
});

test.each(['suspect', 'dead'] as const)(
  'a death reported by a %s member counts as a suspicion',
  (status) => {
    const world = suspected({}, ['b'], ['b', 'c', 'd']);
    world.gossip('b', { ...world.suspicion('d', ['b']), status });
    world.gossip('d', { ...world.suspicion('c', ['d']), status: 'dead' });
    expect(world.status('c')).toBe('suspect');
    world.run(2500);
    world.gossip('b', { ...world.suspicion('c', ['d']), status: 'dead' });
    expect(world.status('c')).toBe('dead');
  },
);

test('the same death from another reporter is accepted', () => {
  const world = suspected({}, ['b'], ['b', 'c', 'd']);
  world.gossip('b', world.suspicion('d', ['b']));
  world.gossip('b', world.suspicion('c', ['b']));
  world.run(3000);
  const dead = { ...world.suspicion('c', ['d']), status: 'dead' } as const;
  world.gossip('d', dead);
  expect(world.status('c')).toBe('suspect');
  world.gossip('b', dead);
  expect(world.status('c')).toBe('dead');
});

test('with doubt off, every reported death is accepted', () => {
  const world = suspected({ doubt: false }, ['b'], ['b', 'c', 'd']);
  world.gossip('b', { ...world.suspicion('c', ['d']), status: 'dead' });
  expect(world.status('c')).toBe('dead');
});

test('a reported death needs an earlier suspicion, unless connections were refused', () => {
  const world = suspected({}, ['b'], ['b', 'c', 'd']);
  for (let i = 0; i < 2; i++) {
    world.gossip('b', { ...world.suspicion('c', ['d']), status: 'dead' });
    expect(world.status('c')).toBe('suspect'); // Also if it was suspected for less than Min / 2.
    world.run(400);
  }
  world.gossip('b', { ...world.suspicion('d', ['c:gone']), status: 'dead' });
  expect(world.status('d')).toBe('dead');
});

test('a reported death is checked without an accuser, and still ends in a death', () => {
  const world = suspected(SELDOM);
  world.responsive.delete('c');
  world.gossip('b', { ...world.suspicion('c', ['d']), status: 'dead' });
  world.run(61_000);
  for (const type of ['member-suspected', 'member-failed'] as const) {
    const aboutC = world.eventsOf(type).filter(({ member }) => member.name === 'c');
    expect(aboutC).toMatchObject([{ accusers: [] }]);
  }
});

test('the option accusers does not affect deaths declared by others', () => {
  const world = suspected({ ...SELDOM, accusers: 3 });
  world.run(5000);
  world.gossip('d', { ...world.suspicion('x', ['d']), status: 'dead' });
  expect(world.status('x')).toBe('dead');
  expect(world.eventsOf('member-failed')).toMatchObject([{ own: false, accusers: [{ by: 'd' }] }]);
});

test('a reported death that needs a check is checked within one interval', () => {
  const world = suspected({ probeIntervalMs: 100_000 }); // Min is 400 s.
  world.gossip('c', { ...world.suspicion('x', ['c']), status: 'dead' });
  expect(world.status('x')).toBe('suspect');
  expect(deadAfter(world, 100_000)).toBeDefined();
});

test('other suspected members do not count, because they cannot confirm', () => {
  const world = suspected(SELDOM, ['b']);
  world.run(20_000); // Min is over, Max is not.
  world.gossip('b', ...OTHERS.slice(1).map((name) => world.suspicion(name, ['b'])));
  expect(deadAfter(world, 2000)).toBeDefined();
});

// Isolated nodes.

test('a node that receives nothing after the final probe postpones the death', () => {
  const world = suspected(SELDOM);
  world.run(59_400);
  world.silenceOthers();
  world.run(1000);
  expect(world.status('x')).toBe('suspect');
});

test('after the next message, it declares the death', () => {
  const world = suspected(SELDOM);
  world.run(59_400);
  world.silenceOthers();
  world.run(10_000);
  world.receive('c', { type: 'gossip', updates: [] });
  expect(deadAfter(world, 101_000)).toBeDefined();
});

test('it declares the death when the suspicion has lasted twice as long', () => {
  const world = suspected(SELDOM);
  world.run(59_400);
  world.silenceOthers();
  world.run(60_000);
  expect(world.status('x')).toBe('suspect');
  world.run(101_000);
  expect(world.status('x')).toBe('dead');
});

test('with two members, the death is not postponed', () => {
  const world = suspected({ ...SELDOM }, ['b'], []);
  world.silenceOthers();
  world.run(11_000); // Min, because no other member can confirm.
  expect(world.status('x')).toBe('dead');
});

test.for([
  { others: 8, min: 75, max: 80 }, // A regular probe cuts a few of the suspicions short.
  { others: 80, min: 3, max: 16 },
])('among $others others, $min to $max of 80 final probes open a connection', (each) => {
  const names = Array.from({ length: each.others - 1 }, (_, i) => `m${i}`);
  const world = suspected(SELDOM, ['b'], ['b', ...names.slice(1)]);
  for (let incarnation = 1; incarnation <= 80; incarnation++) {
    const info = { incarnation };
    world.gossip('b', world.update('x', 'alive', info));
    world.gossip('b', world.suspicion('x', ['b', 'm1', 'm2', 'm3'], info));
    const pings = world.sentOf('ping', 'x').length;
    while (world.sentOf('ping', 'x').length === pings) world.run(100);
  }
  const { length } = world.sentOf('probe', 'x');
  expect(length).toBeGreaterThanOrEqual(each.min);
  expect(length).toBeLessThanOrEqual(each.max);
});
