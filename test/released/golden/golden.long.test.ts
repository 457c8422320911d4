/** Rolling upgrade: a member with the wire format of the first release among current nodes. */
import { afterEach, expect, test, vi } from 'vitest';
import { hearsay } from '../../../src/cluster/protocol/index.ts';
import { hearsayConfig } from '../../../src/membership/contract/config.ts';
import type { HearsayProtocol } from '../../../src/cluster/protocol/protocol.ts';
import { openHost } from '../../../src/live/net/open-host.ts';
import { GoldenMember } from './member.ts';

const opened: { stop(): Promise<void> }[] = [];
const golden: GoldenMember[] = [];

afterEach(async () => {
  for (const member of golden.splice(0)) member.close();
  await Promise.all(opened.splice(0).map(async (host) => host.stop()));
});

async function current(name: string, seeds: readonly string[], events: string[] = []) {
  const host = await openHost({
    design: hearsay,
    // Short intervals give many pings and push-pulls in a few seconds.
    config: () =>
      hearsayConfig({
        name,
        seeds,
        probeIntervalMs: 200,
        probeTimeoutMs: 100,
        exchangeIntervalMs: 500,
        suspicionAlpha: 3,
      }),
    cluster: 'upgrade',
    bind: { ip: '127.0.0.1', port: 0 },
  });
  opened.push(host);
  host.on((event) => events.push(event.type));
  return host;
}

async function first(name: string): Promise<GoldenMember> {
  const member = await GoldenMember.open(name, 'upgrade');
  golden.push(member);
  return member;
}

const statuses = ({ protocol }: { protocol: HearsayProtocol }): string[] =>
  [...protocol.members()].map(({ name, status }) => `${name} ${status}`).toSorted();

const patient = { timeout: 20_000, interval: 20 };

test('a member of the first release joins current nodes and agrees with them', async () => {
  const events: string[] = [];
  const a = await current('a', [], events);
  const b = await current('b', [a.address], events);
  const old = await first('old');
  await old.join(a.address);
  const all = ['a alive', 'b alive', 'old alive'];
  await vi.waitFor(() => {
    for (const host of [a, b]) expect(statuses(host)).toEqual(all);
    expect([...old.view.keys()].toSorted()).toEqual(['a', 'b']);
    expect(a.protocol.member('old')?.tags).toEqual({ release: '1' });
  }, patient);
  old.ping('b');
  await vi.waitFor(() => {
    for (const type of ['ping', 'ack', 'sync', 'page'])
      expect([...old.receivedTypes]).toContain(type);
    expect(old.checksum).toBe(a.protocol.checksum());
  }, patient);
  await opened.splice(1, 1)[0]!.stop();
  await vi.waitFor(() => expect(old.statusOf('b')).toBe('dead'), patient);
  expect(statuses(a)).toEqual(['a alive', 'b dead', 'old alive']);
  expect(events.filter((type) => /old|rejected|conflict/.test(type))).toEqual([]);
  expect(old.unknownMessages).toEqual([]);
  old.leave();
  await vi.waitFor(() => expect(statuses(a)).toContain('old left'), patient);
});

test('current nodes join through a member of the first release', async () => {
  const old = await first('old');
  const a = await current('a', [old.info.address]);
  const b = await current('b', [old.info.address]);
  await vi.waitFor(() => {
    const all = ['a alive', 'b alive', 'old alive'];
    for (const host of [a, b]) expect(statuses(host)).toEqual(all);
    expect([...old.view.keys()].toSorted()).toEqual(['a', 'b']);
  }, patient);
  await vi.waitFor(() => {
    old.sync('a');
    expect(old.checksum).toBe(a.protocol.checksum());
  }, patient);
  expect(old.unknownMessages).toEqual([]);
});
