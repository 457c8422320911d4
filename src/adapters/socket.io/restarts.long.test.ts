import { expect, test } from 'vitest';
import { FakeClient, socketWorld } from '../../../test/support/socket-io-world.ts';
import { Xoshiro128 } from '../../core/index.ts';

const NAMES = ['a', 'b', 'c'] as const;
type Name = (typeof NAMES)[number];

/** Three servers that stop and start. Each packet begins with the name of its sender. */
async function deployment(seed = 1) {
  const setup = await socketWorld({ connectionStateRecovery: {} }, { seed });
  const { world, nodes, run, until } = setup;
  const servers = { a: setup.a, b: setup.b, c: setup.c };
  const sent: string[] = [];
  const emit = (name: Name): void => {
    sent.push(`${name}${sent.length}`);
    servers[name].to('room').emit('news', sent.at(-1));
  };
  const stop = async (name: Name): Promise<void> => {
    await until(servers[name].close());
    await until(nodes[name].leave());
  };
  const start = async (name: Name): Promise<void> => {
    const previous = nodes[name];
    world.restart(name);
    while (nodes[name] === previous) await run(10);
    servers[name] = setup.serve(name);
  };
  /** Connects a client and drops it. Returns the function that brings it back. */
  const leaveAt = async (name: Name) => {
    await run(100);
    const client = new FakeClient();
    const socket = await until(client.connect(servers[name]));
    void socket.join('room');
    socket.emit('news', 'gives the client an offset');
    client.drop();
    const from = sent.length;
    return async (target: Name) => {
      const { recovered } = await until(client.connect(servers[target]));
      await run(100);
      if (recovered) expect(bySender(client.received)).toEqual(bySender(sent.slice(from)));
      return recovered;
    };
  };
  return { ...setup, emit, stop, start, leaveAt };
}

function bySender(packets: readonly unknown[]): unknown[][] {
  return NAMES.map((name) => packets.filter((packet) => String(packet).startsWith(name)));
}

test.for([1, 2, 3, 4, 5, 6, 7, 8])(
  'clients outlast restarts, or are told: seed %i',
  async (seed) => {
    const { world, run, emit, stop, start, leaveAt } = await deployment(seed);
    const random = new Xoshiro128(seed);
    const isGraceful = seed % 2 === 1;
    const pick = (names: readonly Name[] = NAMES): Name => names[random.below(names.length)]!;
    const emitSome = (names?: readonly Name[]): void => {
      for (let left = random.below(3); left > 0; left--) emit(pick(names));
    };
    const away: ((target: Name) => Promise<boolean>)[] = [];
    const results: boolean[] = [];
    const first = random.below(3);
    for (let step = 0; step < 9; step++) {
      away.push(await leaveAt(pick()), await leaveAt(pick()));
      const name = isGraceful ? NAMES[(first + step) % 3]! : pick();
      emitSome();
      if (isGraceful || random.below(3) > 0) await stop(name);
      else {
        await run(50); // No server can know of a packet that has never left its sender.
        world.crash(name);
      }
      emitSome(NAMES.filter((other) => other !== name));
      await run(random.below(1000));
      await start(name);
      emitSome();
      await run(isGraceful ? 1000 : random.below(300));
      emitSome();
      results.push(await away.splice(random.below(away.length), 1)[0]!(pick()));
    }
    for (const returnTo of away) results.push(await returnTo(pick()));
    expect(results).toContain(true);
    if (isGraceful) expect(results).not.toContain(false);
  },
);

test('a client outlasts a deploy after a server has been quiet for long', async () => {
  const { run, emit, stop, start, leaveAt } = await deployment();
  emit('b');
  await run(400_000);
  const returnTo = await leaveAt('a');
  await stop('a');
  await start('a');
  await run(1000);
  emit('b');
  expect(await returnTo('a')).toBe(true);
});

test('a new server that has not met a sender does not vouch for its packets', async () => {
  const { world, run, emit, stop, start, leaveAt } = await deployment();
  const returnTo = await leaveAt('a');
  await stop('c');
  world.apply({ type: 'pair-cut', pairs: [['b', 'c']] });
  await start('c');
  await run(500); // After a second, they can meet through a relay.
  world.apply({ type: 'pair-cut', pairs: [['a', 'b']] });
  emit('b');
  expect(await returnTo('c')).toBe(false);
});
