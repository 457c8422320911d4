import type { Namespace } from 'socket.io';
import { expect, test, vi } from 'vitest';
import { FakeClient, socketWorld } from '../support/socket-io-world.ts';

async function withTeamAtB() {
  const setup = await socketWorld();
  const client = new FakeClient();
  await setup.until(client.connect(setup.b, '/team-1'));
  await setup.run(1000);
  return { ...setup, client, team: setup.b.of('/team-1') };
}

const idsIn = async (namespace: Namespace) => (await namespace.fetchSockets()).map(({ id }) => id);

test('the first requests of a namespace reach the servers that have it', async () => {
  const { a, until, client, team } = await withTeamAtB();
  team.on('name', (reply) => reply('b'));
  const fresh = a.of('/team-1');
  const clients = fresh.timeout(1000).emitWithAck('name');
  const answers = Promise.all([idsIn(fresh), fresh.serverSideEmitWithAck('name')]);
  expect(await until(answers)).toEqual([[client.socket.id], ['b']]);
  for (const ack of client.socket['acks'].values()) ack('client');
  expect(await until(clients)).toEqual(['client']);
  expect(await fresh.adapter.serverCount()).toBe(2);
});

test('a request does not wait for a blocked server that lacks the namespace', async () => {
  const { world, a, run, until, client } = await withTeamAtB();
  a.of('/team-1');
  await run(1000);
  world.pause('c');
  expect(await until(a.of('/team-1').timeout(500).fetchSockets())).toMatchObject([
    { id: client.socket.id },
  ]);
});

test('a namespace that has closed with its last socket still emits and asks', async () => {
  const { a, until, client } = await withTeamAtB();
  const socket = await until(new FakeClient().connect(a, '/team-1'));
  const ids = new Promise((resolve) => {
    socket.on('disconnect', () => {
      socket.broadcast.emit('news', 'left');
      resolve(idsIn(socket.nsp));
    });
  });
  socket.disconnect();
  expect([await until(ids), client.received]).toEqual([[client.socket.id], ['left']]);
});

test('a server answers a request although its namespace has closed since', async () => {
  const { a, run, until, client, team } = await withTeamAtB();
  team.on('name', (reply) => {
    client.drop();
    setTimeout(() => reply('b'), 500);
  });
  a.of('/team-1');
  await run(1000);
  expect(await until(a.of('/team-1').serverSideEmitWithAck('name'))).toEqual(['b']);
});

test('a server that has closed still emits', async () => {
  const { a, run, errors, client } = await withTeamAtB();
  const team = a.of('/team-1');
  await Promise.all([run(1000), a.close()]);
  team.emit('news', 'goodbye');
  await run(2000);
  expect([client.received, errors]).toEqual([['goodbye'], []]);
});

test('a namespace that is replaced without a close keeps its clients', async () => {
  const { a, b, run, until, client } = await withTeamAtB();
  b['_nsps'].delete('/team-1');
  const second = new FakeClient();
  await until(second.connect(b, '/team-1'));
  b.of('/team-1').emit('news', 1);
  a.of('/team-1').emit('news', 2);
  await run(1000);
  expect([client.received, second.received].flat()).toEqual([1, 2, 1, 2]);
  expect(await until(idsIn(a.of('/team-1')))).toHaveLength(2);
});

test('idle namespaces have no timer and send nothing', async () => {
  const { nodes, a, b, run } = await socketWorld();
  for (let team = 0; team < 200; team++) for (const io of [a, b]) io.of(`/team-${team}`);
  await run(3000);
  const spies = [vi.spyOn(nodes.a, 'send'), vi.spyOn(nodes.a, 'notify')];
  await run(30_000);
  expect([vi.getTimerCount(), ...spies.map(({ mock }) => mock.calls.length)]).toEqual([0, 0, 0]);
  expect(await a.of('/team-7').adapter.serverCount()).toBe(2);
});

test('a server forgets a question that its client does not answer', async () => {
  const { a, run, client } = await withTeamAtB();
  const done = vi.fn<(error: unknown) => void>();
  a.of('/team-1').timeout(2000).emit('name', done);
  await run(1000);
  expect(client.socket['acks'].size).toBe(1);
  await run(3000);
  expect([client.socket['acks'].size, vi.getTimerCount()]).toEqual([0, 0]);
  expect(done.mock.calls).toEqual([[expect.any(Error), []]]);
});

test('a local broadcast with acknowledgements waits for no other server', async () => {
  const { a, until } = await socketWorld();
  expect(await until(a.local.timeout(1000).emitWithAck('name'))).toEqual([]);
});
