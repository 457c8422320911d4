import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { Xoshiro128 } from '../random.ts';
import { LOST, Network } from './network.ts';

function setUp() {
  const network = new Network<string>({ latency: { type: 'constant', ms: 1 } });
  const random = new Xoshiro128(1);
  const passes = (from: string, to: string, bytes = 100): boolean =>
    network.decidePacket(from, to, bytes, random) !== LOST;
  return { network, random, passes, filter: network.packetFilter };
}

test('a cut stops the packets of one direction, and no stream', () => {
  const { filter, network, passes, random } = setUp();
  filter.cut('mute', ['a'], undefined);
  filter.cut('pair', ['b'], ['c']);
  expect([passes('a', 'z'), passes('b', 'a'), passes('b', 'c')]).toEqual([false, true, false]);
  expect(network.decide('a', 'z', random)).toBe(1);
  filter.heal('mute');
  expect([passes('a', 'z'), passes('b', 'c')]).toEqual([true, false]);
});

test('the smallest MTU of a path drops larger packets, with their headers', () => {
  const { filter, passes } = setUp();
  filter.setMtu(1280);
  filter.setMtu(1000, 'b');
  expect([passes('a', 'c', 1232), passes('a', 'c', 1233)]).toEqual([true, false]);
  expect([passes('a', 'b', 953), passes('b', 'a', 953)]).toEqual([false, false]);
  filter.setMtu(0);
  expect(passes('a', 'c', 1400)).toBe(true);
  expect(() => filter.setMtu(NaN)).toThrow(withCode('BAD_OPTION', 'mtu'));
});
