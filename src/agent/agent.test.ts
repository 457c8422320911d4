import { existsSync } from 'node:fs';
import { request } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Agents } from '../../test/agent/agents.ts';
import { FakeDns } from '../../test/live/discovery/fake-dns.ts';
import { silentAddress } from '../../test/support/silent-address.ts';
import { withCode } from '../../test/support/with-code.ts';
import { HearsayClient } from '../entries/client.ts';
import { worldCluster } from '../../test/support/world-cluster.ts';
import { listZones } from '../cluster/list-zones.ts';

const agents = new Agents();

const names = (all: Iterable<{ readonly name: string }>) => [...all].map(({ name }) => name).sort();

async function post(path: string, route: string, body: string) {
  return new Promise<{ status: number; text: string }>((resolve, reject) => {
    const call = request({ socketPath: path, path: route, method: 'POST' }, (response) => {
      let text = '';
      response.on('data', (chunk) => (text += chunk));
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
    });
    call.on('error', reject);
    call.end(body);
  });
}

test('an agent lists itself and the other members', async () => {
  const a = await agents.start({ name: 'a', cluster: 'red', tags: { role: 'boss' } });
  const info = await a.client.info();
  expect(info).toMatchObject({ name: 'a', cluster: 'red', phase: 'running', members: 1 });
  expect(info).toMatchObject({ address: a.address, pid: process.pid, health: 0 });
  expect(info.load).toMatchObject({ members: 1, turnedAway: { updatesDatedInTheFuture: 0 } });
  expect(info.version).toMatch(/^\d+\.\d+\.\d+/);
  expect(Object.keys(info.counters)).toContain('packetBytesOut');
  const self = { name: 'a', tags: { role: 'boss' }, rttMs: null };
  expect(await a.client.members()).toMatchObject([self]);
});

test('the control client can join, set tags, read events, evict and leave', async () => {
  const a = await agents.start({ name: 'a' });
  const b = await agents.start({ name: 'b' });
  const notices = a.client.events();
  const first = (await notices.next()).value;
  expect(first).toMatchObject({ type: 'snapshot', info: { name: 'a' }, members: [{ name: 'a' }] });
  const next = async (type: string) => {
    for (;;) {
      const { value } = await notices.next();
      if (value === undefined) throw new Error(`no ${type}`);
      if (value.type === type) return value;
    }
  };
  expect(await b.client.join([a.address])).toEqual({ members: 2 });
  expect(await next('member-joined')).toMatchObject({ member: { name: 'b' } });
  await b.client.setTags({ role: 'worker' });
  expect(await next('member-updated')).toMatchObject({ member: { tags: { role: 'worker' } } });
  expect(await a.client.evict('nobody')).toBe(false);
  expect(await a.client.evict('b')).toBe(true);
  expect(await next('member-evicted')).toMatchObject({ member: { name: 'b' } });
  expect(await b.agent.ended()).toEqual({ reason: 'evicted' });
  expect(names(await a.client.members())).toEqual(['a']);
  expect(names(await a.client.members(true))).toEqual(['a', 'b']);
  await a.client.leave();
  expect(await next('closed')).toMatchObject({ reason: 'left' });
  expect(await notices.next()).toMatchObject({ done: true });
  expect(await a.agent.ended()).toEqual({ reason: 'left' });
  expect(existsSync(a.client.path)).toBe(false);
  await expect(a.client.info()).rejects.toMatchObject({ code: 'NO_AGENT' });
});

test('a join by HTTP ends with its client, and its seeds are forgotten', async () => {
  const seed = await silentAddress();
  const { agent } = await agents.start({ name: 'a', http: '0' });
  const join = vi.spyOn(agent.cluster, 'join');
  const leaving = new AbortController();
  const body = JSON.stringify({ seeds: [seed] });
  const options = { method: 'POST', body, signal: leaving.signal };
  const answer = fetch(`${agent.url}/v1/join`, options).catch(() => {});
  await expect.poll(() => join.mock.results.length).toBe(1);
  leaving.abort();
  await answer;
  await expect(join.mock.results[0]!.value).rejects.toMatchObject({ code: 'ABORTED' });
  expect(join).toHaveBeenCalledWith(expect.objectContaining({ keepSeeds: false }));
});

test('a failed join by the control socket goes on', async () => {
  const { agent, client } = await agents.start({ name: 'a' });
  const join = vi.spyOn(agent.cluster, 'join').mockResolvedValue();
  await client.join(['127.0.0.1:7946']);
  expect(join).toHaveBeenCalledWith({ seeds: ['127.0.0.1:7946'] });
});

test('by HTTP, only another member can be evicted', async () => {
  const { agent, client } = await agents.start({ name: 'a', http: '0' });
  const http = new HearsayClient({ url: agent.url });
  await expect(http.evict('a')).rejects.toThrow(withCode('BAD_OPTION', 'itself'));
  await expect(http.evict('b')).rejects.toMatchObject({ code: 'NO_SUCH_MEMBER' });
  expect(await client.evict('a')).toBe(false);
});

test('an agent that cannot start deletes its control socket', async () => {
  const a = await agents.start({ name: 'a' });
  await expect(agents.start({ name: 'b', bind: a.address })).rejects.toMatchObject({
    code: 'PORT_IN_USE',
  });
  expect(existsSync(agents.socketOf('b'))).toBe(false);
});

test('invalid requests are rejected with a reason', async () => {
  const dns = await FakeDns.open();
  onTestFinished(async () => dns.close());
  const { client } = await agents.start({ name: 'a', dns: [dns.server] });
  const { path } = client;
  const refused = async (route: string, body: string) => {
    const { status, text } = await post(path, route, body);
    return `${status} ${(JSON.parse(text) as { error: { message: string } }).error.message}`;
  };
  expect(await refused('/v1/join', '{')).toMatch(/^400 .*JSON/);
  expect(await refused('/v1/join', '{}')).toMatch(/^400 seeds: /);
  expect(await refused('/v1/join', '{"seeds":["x:y:z"]}')).toMatch(
    /^400 seeds\.0: expected host:port/,
  );
  expect(await refused('/v1/evict', '{"name":1}')).toMatch(/^400 name: /);
  expect(await refused('/v1/leave', '{"now":true}')).toMatch(/^400 body: .*now/);
  const tagsOf = (bytes: number): string => `{"tags":{"x":"${'y'.repeat(bytes)}"}}`;
  expect(await refused('/v1/tags', tagsOf(1_100_000))).toMatch(/^413 tags: 1/);
  expect(await refused('/v1/tags', tagsOf(2_200_000))).toMatch(/^413 /);
  await client.changeTags({ x: 'y'.repeat(1_000_000) });
  await expect(client.changeTags({ z: 'y'.repeat(100_000) })).rejects.toMatchObject({
    code: 'TAGS_TOO_LARGE',
  });
  expect(Object.keys(await client.tags())).toEqual(['x']);
  expect(await client.changeTags({ small: '1' }, ['x', 'no'])).toEqual({
    tags: { small: '1' },
    missing: ['no'],
  });
  expect(await refused('/v1/nothing', '')).toBe('404 unknown route POST /v1/nothing');
  await expect(client.join(['unknown.internal'])).rejects.toMatchObject({
    code: 'JOIN_TIMEOUT',
  });
});

const inZone = (zone: string) => ({ tags: { zone }, tuning: { zones: true } });

test('a failed zone is listed until its members are evicted, a zone that left is not', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c', 'd'], inZone('west'));
  nodes.c.setTags({ zone: 'north' });
  nodes.d.setTags({ zone: 'east' });
  await world.run(5000);
  await settle(nodes.c.leave());
  world.crash('d');
  await world.run(30_000);
  const counts = () => listZones(nodes.a, 'west').zones.map((zone) => [zone.name, zone.members]);
  expect(counts()).toEqual([
    ['west', 2],
    ['east', 0],
  ]);
  nodes.a.evict('d');
  expect(counts()).toEqual([['west', 2]]);
});

test('the list has a limit, and begins with the own zone', () => {
  const zones = Array.from({ length: 100 }, (_, i) => ({ name: `z${i}`, members: 1, relays: [] }));
  const listed = listZones({ zones, members: { all: () => [] } as never }, 'z99');
  expect([listed.zones.length, listed.zones[0]?.name, listed.zonesOmitted]).toEqual([
    64,
    'z99',
    36,
  ]);
});
