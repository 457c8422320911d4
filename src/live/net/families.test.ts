/** Nodes with IPv4, IPv6 and both. */
import { expect, test } from 'vitest';
import { echoHost } from '../../../test/live/net/echo-host.ts';
import { hasIpv6 } from '../../../test/live/net/ipv6.ts';
import { skipWithout } from '../../../test/support/required-tool.ts';
import { ANYONE, ipOf, portOf } from '../../core/index.ts';
import { ObservedAddresses } from './observed-addresses.ts';
import { drawSecret } from './secret.ts';

const WAYS = ['packet', 'control', 'bulk'] as const;
const V4 = { ip: '127.0.0.1', port: 0 };
const V6 = { ip: '::1', port: 0 };

test('nodes can use IPv6 alone', async (context) => {
  skipWithout(context, 'IPv6', hasIpv6);
  const [a, b] = [await echoHost({ bind: V6 }), await echoHost({ bind: V6 })];
  expect(a.address).toMatch(/^\[::1\]:\d+$/);
  for (const way of WAYS) {
    a.ask(b, way, way);
    expect((await a.received(way)).address).toBe(b.address);
  }
});

test.for([
  ['plain', {}],
  ['encrypted', { secret: drawSecret() }],
] as const)(
  'a node with IPv4 and IPv6 has one port and one advertised address: %s',
  async ([, keys], context) => {
    skipWithout(context, 'IPv6', hasIpv6);
    const dual = await echoHost({ bind: [V4, V6], ...keys });
    const port = portOf(dual.address);
    expect(dual.address).toBe(`127.0.0.1:${port}`);
    for (const bind of [V4, V6]) {
      const other = await echoHost({ bind, ...keys });
      const asked = bind === V4 ? dual.address : `[::1]:${port}`;
      for (const way of WAYS) {
        other.send(asked, ANYONE, { type: 'ask', way, text: way });
        expect(await other.received(way)).toMatchObject({
          address: dual.address,
          nodeId: dual.host.nodeId,
        });
        dual.ask(other, `back by ${way}`, way);
        await dual.received(`back by ${way}`);
        // The advertised address can be of the other family.
        other.ask(dual, `again by ${way}`, way);
        await other.received(`again by ${way}`);
      }
      expect(other.host.counters.unroutable).toBe(0);
    }
  },
);

test('packets to an IP family without a socket are not sent, but counted', async (context) => {
  skipWithout(context, 'IPv6', hasIpv6);
  const [a, b] = [await echoHost({ bind: V4 }), await echoHost({ bind: V6 })];
  a.ask(b, 'x');
  expect(a.host.counters).toMatchObject({ unroutable: 1, packetBytesOut: 0 });
});

test('an IPv4-mapped address is the IPv4 address', async () => {
  const a = await echoHost({ bind: { ip: '::ffff:127.0.0.1', port: 0 } });
  expect(ipOf(a.address)).toBe('127.0.0.1');
  const b = await echoHost({ bind: V4 });
  b.ask(a, 'x');
  await b.received('x');
});

test('two bind addresses of one IP family are refused', async () => {
  const refused = expect.objectContaining({ code: 'BAD_OPTION' });
  for (const bind of [[], [V4, V4], [V4, { ip: '::ffff:127.0.0.1', port: 0 }]]) {
    await expect(echoHost({ bind })).rejects.toEqual(refused);
  }
});

test('alternate routes are used only for the other IP family, and are limited', () => {
  const detours = new ObservedAddresses([6]);
  detours.learn('10.0.0.1:1', '[::1]:1');
  detours.learn('10.0.0.1:1', '[::1]:2');
  detours.learn('10.0.0.2:1', '10.0.0.3:1');
  detours.learn('[::5]:1', '[::6]:1');
  expect(detours.reachableAddress('10.0.0.1:1')).toBe('[::1]:2');
  expect(detours.reachableAddress('10.0.0.2:1')).toBeUndefined();
  expect(detours.reachableAddress('[::5]:1')).toBe('[::5]:1');
  for (let i = 1; i <= 4096; i++) detours.learn(`10.0.1.1:${i}`, '[::1]:3');
  expect(detours.reachableAddress('10.0.0.1:1')).toBeUndefined();
  expect(detours.reachableAddress('10.0.1.1:1')).toBe('[::1]:3');
});
