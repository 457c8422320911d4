/** The work that one node skips when many members time out together. */
import { describe, expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { ROLL_CALL_SEQ } from '../wire/sequence-numbers.ts';

const NEAR = Array.from({ length: 50 }, (_, i) => `near${i}`);
const FAR = Array.from({ length: 50 }, (_, i) => `far${i}`);
const ACCUSERS = NEAR.slice(0, 4);
/** With 52 members left, a confirmed suspicion lasts 6.9 s. */
const AFTER_MIN_MS = 8100;

function suspecting(suspects = FAR, accusers = ACCUSERS, config = {}) {
  const world = new IsolatedNode(config).startAmong(...NEAR, ...FAR);
  world.sendRegularly('near0');
  for (const name of suspects) {
    world.responsive.delete(name);
    world.gossip('near0', world.suspicion(name, accusers));
  }
  return world;
}

function dead(world: IsolatedNode) {
  return FAR.filter((name) => world.status(name) === 'dead');
}

function rollCallPings(world: IsolatedNode) {
  return world.sentOf('ping').filter(({ message }) => message.seq === ROLL_CALL_SEQ).length;
}

function refute(world: IsolatedNode, name: string) {
  world.gossip('near0', world.update(name, 'alive', { incarnation: 1 }));
}

describe('gossip', () => {
  test.for([
    ['half the members timed out', () => suspecting(), false],
    ['a few timed out', () => suspecting(FAR.slice(0, 14)), true],
    ['their ports are closed', () => suspecting(FAR, ['near0:refused']), true],
    ['adaptivePace is off', () => suspecting(FAR, ACCUSERS, { adaptivePace: false }), true],
  ] as const)('goes to suspects or not when %s', ([, setUp, expected]) => {
    const world = setUp();
    world.run(3000);
    const suspects = FAR.filter((name) => world.status(name) !== 'alive');
    const isSent = suspects.some((name) => world.sentOf('gossip', name).length > 0);
    expect(isSent).toBe(expected);
  });

  test('still repeats a suspicion in full if its confirmation comes first', () => {
    const world = suspecting(FAR, ['near0']);
    for (const name of FAR) world.gossip('near0', world.suspicion(name, ['near1']));
    world.run(5000);
    expect(FAR.flatMap((name) => world.updatesSent(name)).length / FAR.length).toBeGreaterThan(4);
  });

  test('repeats a confirmation less often than a suspicion', () => {
    const world = suspecting(FAR, ['near0']);
    world.run(5000);
    world.clearEffects();
    for (const name of FAR) world.gossip('near0', world.suspicion(name, ['near1']));
    world.run(3000);
    const copies = FAR.flatMap((name) => world.updatesSent(name)).length / FAR.length;
    expect(copies).toBeGreaterThan(0.5);
    expect(copies).toBeLessThan(3.5);
  });
});

describe('probes', () => {
  test('a confirmed suspect is still pinged with its suspicion, but without helpers', () => {
    const world = suspecting();
    world.run(6000);
    const pings = FAR.flatMap((name) => world.sentOf('ping', name));
    expect(new Set(pings.map(({ message }) => message.updates.length))).toEqual(new Set([1]));
    expect([world.sentOf('ping-request'), world.node.health]).toEqual([[], 0]);
  });

  test('an unconfirmed suspect gets a full probe', () => {
    const world = suspecting(FAR, ['near0']);
    world.run(6000);
    expect(world.sentOf('ping-request')).not.toEqual([]);
  });

  test('a failure without any reply leads to few pings if half the members answer', () => {
    const world = suspecting([]);
    for (const name of FAR) world.responsive.delete(name);
    while (world.eventsOf('member-suspected').length === 0) world.run(10);
    world.run(1000);
    expect(world.sentOf('ping').length - rollCallPings(world)).toBeLessThan(30);
  });

  test('one passed roll call covers the next failures that a helper confirms', () => {
    const world = suspecting([]);
    for (const name of FAR) world.responsive.delete(name);
    for (let answered = 0; world.elapsedMs < 15_000; world.run(100)) {
      const requests = world.sentOf('ping-request', 'near0');
      for (const { message } of requests.slice(answered))
        world.receive('near0', { type: 'nack', seq: message.seq, failure: 'silence', updates: [] });
      answered = requests.length;
    }
    expect(rollCallPings(world)).toBe(100);
  });

  test('a helper only pings, without opening a connection', () => {
    const world = suspecting();
    world.receive('near1', {
      type: 'ping-request',
      seq: 1,
      target: world.route('far1'),
      updates: [],
    });
    world.run(450);
    const types = ['ping', 'probe'] as const;
    expect(types.map((type) => world.sentOf(type, 'far1').length)).toEqual([1, 0]);
    expect(world.updatesSent('far2').length).toBeGreaterThan(0);
    expect(world.sentOf('ping', 'far1')[0]!.message.updates).toHaveLength(1);
  });

  test.for([
    [1, true],
    [2, false],
  ] as const)('with %i of 3 helpers replying, a roll call follows: %s', ([replies, expected]) => {
    const world = suspecting([]);
    world.responsive.clear();
    while (world.sentOf('ping-request').length === 0) world.run(10);
    const helpers = [...NEAR, ...FAR].filter((name) => world.sentOf('ping-request', name)[0]);
    const { seq } = world.sentOf('ping-request')[0]!.message;
    for (const name of helpers.slice(0, replies))
      world.receive(name, { type: 'nack', seq, failure: 'silence', updates: [] });
    world.run(600);
    expect(rollCallPings(world) > 0).toBe(expected);
  });
});

describe('deaths', () => {
  test('final probes are sent in batches', () => {
    const world = suspecting([]);
    for (const name of FAR) {
      world.responsive.delete(name);
      world.gossip('near0', world.suspicion(name, ['near0']));
      world.run(17);
    }
    for (const name of FAR) world.gossip('near0', world.suspicion(name, ACCUSERS));
    world.run(15_000);
    const times = FAR.map((name) => Math.round(world.sentOf('ping', name).at(-1)!.atMs));
    expect(new Set(times).size).toBeLessThan(12);
  });

  test('a node declares its share, and the rest only if nobody else does', () => {
    const world = suspecting();
    world.run(AFTER_MIN_MS + 500);
    expect(dead(world).length).toBeGreaterThan(0);
    expect(dead(world).length).toBeLessThan(20);
    world.run(2000);
    expect(dead(world)).toEqual(FAR);
  });

  test.for([
    ['one accuser', ['near0'], 'dead'],
    ['four accusers', ACCUSERS, 'suspect'],
  ] as const)('a report after a member has refuted %s', ([, accusers, status]) => {
    const world = suspecting();
    world.gossip('near0', world.suspicion('near9', accusers));
    refute(world, 'near9');
    world.gossip('near0', world.suspicion('near8', accusers));
    world.run(5000);
    world.gossip('near0', { ...world.suspicion('far1', ACCUSERS), status: 'dead' });
    expect(world.status('far1')).toBe(status);
  });

  test.for([
    ['near1', 50],
    ['near2', 7],
  ] as const)('of 50 unexpected reports by %s, %i are checked at once', ([reporter, checked]) => {
    const world = suspecting([]);
    world.gossip('near0', world.suspicion('near2', ['near0']));
    refute(world, 'near2');
    for (const name of FAR) {
      world.responsive.delete(name);
      world.gossip(reporter, { ...world.suspicion(name, [reporter]), status: 'dead' });
    }
    world.run(2000);
    expect(dead(world)).toHaveLength(checked);
    world.run(60_000);
    expect(dead(world)).toEqual(FAR);
  });
});
