import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Agents } from '../../test/agent/agents.ts';
import { silentAddress } from '../../test/support/silent-address.ts';
import { ControlClient } from './control/control-client.ts';

const agents = new Agents();

test('counters are numbers by message type and reason', async () => {
  const a = await agents.start({ name: 'a' });
  const b = await agents.start({ name: 'b' });
  await b.client.join([a.address]);
  await expect
    .poll(async () => (await a.client.counters()).protocol.probes.direct.answered)
    .toBeGreaterThan(0);
  const { health, protocol, host } = await a.client.counters();
  expect(health).toBe(0);
  expect(protocol).toMatchObject({ suspicions: { raised: 0 }, refutations: 0 });
  expect(host?.messagesOut['ping']?.packets).toBeGreaterThan(0);
  expect(host?.messagesIn['ack']?.packetBytes).toBeGreaterThan(0);
  // The bodies of all types add up to the packets without their envelopes of 22 bytes.
  const sums = Object.values(host?.messagesOut ?? {}).reduce(
    (sum, { packets, packetBytes }) => sum + packetBytes + 22 * packets,
    0,
  );
  expect(host!.packetBytesOut).toBeGreaterThanOrEqual(sums);
  expect(host!.dials).toBe(host!.dialsOpened);
  const member = (await a.client.members()).find(({ name }) => name === 'b');
  expect(member).toMatchObject({ name: 'b', probe: { path: 'direct' } });
  expect(member!.rttMs).toBeGreaterThan(0);
  expect(member!.rttMs).toBeLessThan(500);
});

test('the details of a member have its history and an explanation', async () => {
  const a = await agents.start({ name: 'a' });
  const b = await agents.start({ name: 'b/2' });
  await b.client.join([a.address]);
  await b.client.setTags({ role: 'worker' });
  await expect
    .poll(async () => (await a.client.member('b/2')).history.map(({ type }) => type))
    .toEqual(['joined', 'updated']);
  const { member, why } = await a.client.member('b/2');
  expect(member).toMatchObject({ name: 'b/2', status: 'alive', tags: { role: 'worker' } });
  expect(Math.abs(Date.now() - (member.since ?? 0))).toBeLessThan(60_000);
  expect(why[0]).toMatch(/^No suspicion of b\/2 was recorded/);
  expect((await a.client.member('a')).history).toMatchObject([{ type: 'joined' }]);
  await expect(a.client.member('nobody')).rejects.toMatchObject({ code: 'NO_SUCH_MEMBER' });
});

test('an agent that is joining answers, accepts more seeds and can leave', async () => {
  const a = await agents.start({ name: 'a' });
  const client = new ControlClient(agents.socketOf('b'));
  const seeds = [await silentAddress()];
  const starting = agents.start({ name: 'b', seeds, retry: true });
  await expect.poll(async () => (await client.info()).phase).toBe('joining');
  expect(await client.join([a.address])).toEqual({ members: 2 });
  await starting;
  expect(await client.info()).toMatchObject({ phase: 'running', members: 2 });
});

test('leaving cancels a join', async () => {
  const client = new ControlClient(agents.socketOf('c'));
  const seeds = [await silentAddress()];
  const starting = agents
    .start({ name: 'c', seeds, retry: true })
    .then(String, (error: { code: string }) => error.code);
  await expect.poll(async () => (await client.info()).phase).toBe('joining');
  await client.leave();
  expect(await starting).toBe('ABORTED');
  expect(existsSync(client.path)).toBe(false);
});

const inZone = (zone: string) => ({ tags: { zone }, tuning: { zones: true } });

test('info and metrics show zones only with the option, and their names as text', async () => {
  const a = await agents.start({ name: 'a', http: '0', ...inZone('east') });
  const tags = { zone: '"\u001B' };
  const b = await agents.start({ name: 'b', http: '0', seeds: [a.address], tags });
  const metricsOf = async ({ agent }: typeof a) => (await fetch(`${agent.url}/metrics`)).text();
  await expect
    .poll(() => metricsOf(a))
    .toContain(String.raw`hearsay_zone_members{zone="\"\\u{1b}"} 1`);
  expect(await metricsOf(b)).not.toContain('hearsay_zone_members');
  expect(await b.client.info()).toMatchObject({ quality: 'sound', zone: tags.zone, zones: null });
});
