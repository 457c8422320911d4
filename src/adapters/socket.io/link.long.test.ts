import { expect, test, vi } from 'vitest';
import { FakeClient, socketWorld } from '../../../test/support/socket-io-world.ts';

async function withClientAtB() {
  const setup = await socketWorld();
  const client = new FakeClient();
  await setup.until(client.connect(setup.b));
  /** Emits the numbers from 0, two each second. */
  const emitFor = async (seconds: number): Promise<number[]> => {
    const numbers = [...Array(2 * seconds).keys()];
    for (const number of numbers) {
      setup.a.emit('news', number);
      await setup.run(500);
    }
    return numbers;
  };
  return { ...setup, received: client.received, emitFor };
}

test.for(['pause', 'partition'])('a server gets each broadcast once after a %s', async (fault) => {
  const { world, nodes, a, run, errors, received, emitFor } = await withClientAtB();
  if (fault === 'pause') world.pause('b');
  else world.partition([['b']]);
  const numbers = await emitFor(40);
  expect(nodes.a.members.get('b')?.status).toBe('dead');
  expect(await a.sockets.adapter.serverCount()).toBe(2);
  if (fault === 'pause') world.resume('b');
  else world.heal();
  a.emit('news', 'last');
  await run(25_000);
  expect([received, errors]).toEqual([[...numbers, 'last'], []]);
});

test('commands and events of servers also wait for a blocked server', async () => {
  const { world, a, b, run, received } = await withClientAtB();
  b.on('note', (value) => received.push(value));
  world.pause('b');
  await run(20_000);
  a.socketsJoin('room');
  a.to('room').emit('news', 1);
  a.serverSideEmit('note', 2);
  a.timeout(1000).emit('news', 3, () => {});
  world.resume('b');
  await run(5000);
  expect(received).toEqual([1, 2, 3]);
});

test('a server that was away for too long is told, and gets later broadcasts', async () => {
  const { world, a, run, errors, received, emitFor } = await withClientAtB();
  world.pause('b');
  await emitFor(90);
  world.resume('b');
  await run(10_000);
  a.emit('news', 'later');
  await run(1000);
  expect([received.at(-1), errors]).toEqual(['later', ['b: MESSAGES_MISSED']]);
});

test('a server that was away for long is not told of a loss if nothing was sent', async () => {
  const { world, run, errors } = await withClientAtB();
  world.pause('b');
  await run(90_000);
  world.resume('b');
  await run(10_000);
  expect(errors).toEqual([]);
});

test('a dead server gets the newest 32 MiB and is told, and a live one gets all', async () => {
  const { world, a, c, run, until, errors, received } = await withClientAtB();
  const other = new FakeClient();
  await until(other.connect(c));
  world.pause('b');
  await run(20_000);
  const [numbers, bytes] = [[...Array(40).keys()], Buffer.alloc(990_000)];
  for (const number of numbers) a.emit('news', number, bytes);
  await run(2000);
  world.resume('b');
  await run(10_000);
  expect([other.received, received]).toEqual([numbers, numbers.slice(7)]);
  expect(errors).toEqual(['b: MESSAGES_MISSED']);
});

test('broadcasts that expire on a cut link are sent again', async () => {
  const { world, run, errors, received, emitFor } = await withClientAtB();
  world.apply({ type: 'pair-cut', pairs: [['a', 'b']] });
  // The third member still passes probes on, but cannot be a relay.
  world.apply({ type: 'tcp-port', node: 'c', is: 'drops' });
  const numbers = await emitFor(50);
  world.heal();
  await run(5000);
  expect(received).toEqual(numbers);
  expect(errors).toContain('a: SEND_TIMEOUT');
  expect(errors).not.toContain('b: MESSAGES_MISSED');
});

test('nothing is kept for a server that has crashed or left', async () => {
  const { world, nodes, run, until, errors, emitFor } = await withClientAtB();
  world.crash('b');
  await until(nodes.c.leave());
  await emitFor(5);
  await run(80_000);
  expect([vi.getTimerCount(), errors.filter((text) => text.startsWith('a'))]).toEqual([0, []]);
});
