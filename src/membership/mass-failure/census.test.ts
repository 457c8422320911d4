/** One node in a census, among ten scripted survivors and forty silent members. */
import { describe, expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { hashText } from '../../core/index.ts';
import { decodeSignal, encodeSignal, SIZE_MAX } from '../wire/census-codec.ts';
import type { CensusId, Signal } from '../wire/census-codec.ts';
import { purposeOf } from '../wire/sequence-numbers.ts';
import { PresenceFilter, sizeFor } from './presence-filter.ts';

const NEAR = Array.from({ length: 10 }, (_, i) => `near${i}`);
const FAR = Array.from({ length: 40 }, (_, i) => `far${i}`);
const ID: CensusId = { number: 0, size: sizeFor(51) };
/** Beyond the shortest suspicion among 51 members, 6.8 s, and the rounds that follow it. */
const VERDICT_MS = 8500;

function setUp(config = {}) {
  const world = new IsolatedNode(config).startAmong(...NEAR, ...FAR);
  world.run(10); // What comes with the join starts no census.
  world.responsive.clear();
  Object.assign(world.env, { dial() {} }); // No machine answers.
  let read = 0;
  const signals = (type: Signal) =>
    world.sent.flatMap(({ message, to }) => {
      const isSignal = 'seq' in message && purposeOf(message.seq) === 'census';
      const signal = isSignal ? decodeSignal(message as never) : undefined;
      return signal?.type === type ? [{ ...signal, to }] : [];
    });
  const filterOf = (names: readonly string[], { number, size } = ID): PresenceFilter => {
    const filter = new PresenceFilter(size);
    for (const { nodeId } of [world.node.info, ...names.map((name) => world.info(name))])
      filter.add(hashText(nodeId, number));
    return filter;
  };
  const share = (names: readonly string[], id = ID) => {
    const bits = filterOf(names, id).pages[0]!;
    world.receive('near0', { type: 'census-page', ...id, index: 0, wantsReply: false, bits });
  };
  return {
    world,
    signals,
    share,
    listed: (status: string) => [...NEAR, ...FAR].filter((name) => world.status(name) === status),
    /** The survivors answer each call, and those in `agreeing` say that they have found these. */
    run: (ms: number, { agreeing = NEAR, found = NEAR, isSettled = true } = {}) => {
      for (const endMs = world.elapsedMs + ms; world.elapsedMs < endMs; world.run(10)) {
        for (const { message, to } of world.sent.slice(read)) {
          const name = NEAR.find((one) => world.route(one) === to);
          if (name === undefined || message.type !== 'ping') continue;
          const signal = purposeOf(message.seq) === 'census' ? decodeSignal(message) : undefined;
          if (signal === undefined) world.receive(name, { ...message, type: 'ack', updates: [] });
          else if (signal.type === 'call') world.receive(name, encodeSignal(signal, 'present'));
          else if (agreeing.includes(name)) {
            const { checksums } = filterOf(found, signal);
            world.receive(name, { ...signal, type: 'census-summary', isSettled, checksums });
          }
        }
        read = world.sent.length;
      }
    },
  };
}

function counting(config = {}) {
  const census = setUp(config);
  census.world.receive('near0', encodeSignal(ID, 'start'));
  census.share(NEAR);
  return census;
}

describe('the start', () => {
  test('needs eight suspects that have only timed out', () => {
    const starts = (count: number, accuser: string): boolean => {
      const { signals, world } = setUp();
      world.gossip('near0', ...FAR.slice(0, count).map((name) => world.suspicion(name, [accuser])));
      world.run(100);
      return signals('start').length > 0;
    };
    expect([starts(8, 'near0'), starts(7, 'near0'), starts(8, 'near0:refused')]).toEqual([
      true,
      false,
      false,
    ]);
  });

  test('ends all gossip about the absent, and all indirect probes of them', () => {
    const { run, share, world } = setUp();
    world.gossip('near0', ...FAR.slice(0, 8).map((name) => world.suspicion(name, ['near0'])));
    world.run(100);
    share(NEAR);
    world.gossip('near0', world.suspicion('far0', ['near1']), world.suspicion('far9', ['near1']));
    run(6000);
    expect([world.sentOf('gossip'), world.sentOf('ping-request')]).toEqual([[], []]);
  });

  test('a suspicion of a member that turns up is gossiped after all', () => {
    const { run, share, world } = counting();
    world.gossip('near0', world.suspicion('far0', ['near0']));
    share([...NEAR, 'far0']);
    run(1000);
    expect(world.updatesSent('far0').length).toBeGreaterThan(0);
  });

  test('news goes to the members that are present', () => {
    const { run, world } = counting();
    run(500);
    world.gossip('near0', world.update('near1', 'alive', { incarnation: 1 }));
    run(1000);
    expect(world.sentOf('gossip').length).toBeGreaterThan(2);
    expect(FAR.flatMap((name) => world.sentOf('gossip', name))).toEqual([]);
  });
});

describe('the verdict', () => {
  test('lists the absent as suspect, later as dead, and tells nobody', () => {
    const { listed, run, world } = counting();
    run(2500);
    expect([listed('suspect'), world.sentOf('sync').length]).toEqual([FAR, 1]);
    run(4500);
    expect(listed('dead')).toEqual([]);
    run(VERDICT_MS - 7000);
    expect([listed('dead'), world.sentOf('gossip')]).toEqual([FAR, []]);
    expect(world.eventsOf('member-failed')[0]).toMatchObject({ outage: 40, own: true });
  });

  test('comes early if every member is found, so that slow members cause little traffic', () => {
    const { run, share, signals } = counting();
    share([...NEAR, ...FAR]);
    run(3000);
    const asked = signals('ask').length;
    run(3000);
    expect(signals('ask')).toHaveLength(asked);
  });

  test('comes after lostAfterMs', () => {
    const { run, world } = counting({ lostAfterMs: 3000 });
    run(4000);
    expect(world.eventsOf('member-failed').filter(({ lost }) => lost)).toHaveLength(40);
  });

  test('needs two members with the same filter', () => {
    const { listed, run } = counting();
    run(VERDICT_MS, { agreeing: ['near0'] });
    expect(listed('alive')).toHaveLength(50);
  });

  test('needs members that have stopped finding others', () => {
    const { listed, run } = counting();
    run(VERDICT_MS, { isSettled: false });
    expect(listed('alive')).toHaveLength(50);
  });

  test('needs their pages if their filter differs', () => {
    const { listed, run } = counting();
    run(VERDICT_MS, { found: [...NEAR, ...FAR] });
    expect(listed('alive')).toHaveLength(50);
  });

  test('waits while signs of life keep arriving', () => {
    const { listed, run, share } = counting();
    run(6000);
    for (let count = 1; count <= 10; count++) {
      const found = [...NEAR, ...FAR.slice(0, count)];
      share(found);
      run(400, { found });
    }
    expect([listed('dead'), listed('suspect').length]).toEqual([[], 30]);
  });

  test("doesn't count the time for which this node is paused", () => {
    const { listed, run, world } = counting();
    run(2500);
    world.stall(20_000);
    run(2000);
    expect(listed('dead')).toEqual([]);
  });

  test('spares a member whose refutation arrives by gossip', () => {
    const { listed, run, world } = counting();
    run(2500);
    world.gossip('near0', world.update('far0', 'alive', { incarnation: 1 }));
    run(VERDICT_MS, { found: [...NEAR, 'far0'] });
    expect(listed('dead')).toEqual(FAR.slice(1));
  });
});

describe('a void census', () => {
  test('follows an ordinary ack to a call, and withdraws its suspicions', () => {
    const { listed, run, signals, world } = counting();
    run(2500);
    world.receive('near1', { ...encodeSignal(ID, 'call'), type: 'ack' });
    expect([listed('suspect'), signals('void').length]).toEqual([[], 6]);
  });

  test('leaves the members to SWIM in the next one, too', () => {
    const { listed, run, share, world } = counting();
    world.receive('near1', encodeSignal(ID, 'void'));
    const id = { ...ID, number: 1 };
    share(NEAR, id);
    world.gossip('near0', world.suspicion('far0', ['near0']));
    run(400);
    expect([listed('suspect'), world.updatesSent('far0').length > 0]).toEqual([['far0'], true]);
  });

  test('is the end of one that nobody confirms', () => {
    const { run, signals } = counting();
    run(16_000, { agreeing: [] });
    expect(signals('void').length).toBeGreaterThan(0);
  });
});

describe('a hostile member', () => {
  test('that starts a census every second delays the verdict by three seconds', () => {
    const { listed, run, share, signals } = counting();
    for (let number = 1; number <= 12; number++) {
      run(1000);
      share(NEAR, { ...ID, number });
      if (number === 10) expect(new Set(signals('start').map((one) => one.number)).size).toBe(4);
    }
    expect(listed('dead')).toEqual(FAR);
  });

  test("can't freeze the numbering with the highest number", () => {
    const { run, share, signals, world } = setUp();
    const id = { ...ID, number: 63 };
    share([...NEAR, ...FAR], id);
    run(VERDICT_MS, { agreeing: [] });
    world.gossip('near0', ...FAR.map((name) => world.suspicion(name, ['near0'])));
    world.run(300);
    expect(signals('start').at(-1)).toMatchObject({ number: 0 });
  });

  test("can't start one with an oversized filter, or without being a live member", () => {
    const { signals, world } = setUp();
    world.receive('near0', encodeSignal({ number: 0, size: SIZE_MAX }, 'start'));
    world.receive('stranger', encodeSignal(ID, 'start'));
    world.gossip('near0', world.update('far0', 'dead'));
    world.receive('far0', encodeSignal(ID, 'start'));
    expect(signals('start')).toEqual([]);
  });

  test("can't hide this node from another member by drawing it into a different census", () => {
    const { signals, world } = counting();
    world.receive('near1', encodeSignal({ ...ID, number: 63 }, 'call'));
    world.receive('near2', encodeSignal({ number: 1, size: SIZE_MAX }, 'ask'));
    expect([signals('start').at(-1), ...signals('void')]).toMatchObject([
      { number: 0, to: world.route('near1') },
      { number: 1, to: world.route('near2') },
    ]);
  });

  test('that sets every bit only hands the members back to SWIM', () => {
    const { listed, run, world } = counting();
    const bits = new Uint8Array(128).fill(255);
    world.receive('near0', { type: 'census-page', ...ID, index: 0, wantsReply: false, bits });
    run(VERDICT_MS, { agreeing: [] });
    expect([listed('dead'), world.eventsOf('member-suspected').length > 0]).toEqual([[], true]);
    expect(world.sentOf('ping-request')).not.toEqual([]);
  });

  test('gets a bounded number of pages', () => {
    const { world } = counting();
    for (let i = 0; i < 1000; i++)
      world.receive('near0', { type: 'census-summary', ...ID, isSettled: true, checksums: [i] });
    expect(world.sentOf('census-page')).toHaveLength(32);
  });
});
