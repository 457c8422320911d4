/** What one node does when many members time out together, and there is no census. */
import { describe, expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { ROLL_CALL_SEQ } from '../wire/sequence-numbers.ts';

const NEAR = Array.from({ length: 50 }, (_, i) => `near${i}`);
const FAR = Array.from({ length: 50 }, (_, i) => `far${i}`);
const ACCUSERS = NEAR.slice(0, 4);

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

describe('probes', () => {
  test('a suspect gets a full probe', () => {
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
  test('many suspects get half a second more to refute', () => {
    const [plain, adaptive] = [false, true].map((adaptivePace) => {
      const world = suspecting(FAR, ACCUSERS, { adaptivePace });
      world.run(7100);
      return dead(world).length;
    });
    expect([plain! > 0, adaptive]).toEqual([true, 0]);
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
