/** Each role in a wave by itself. `mass-start.long.test.ts` has whole clusters. */
import { describe, expect, test } from 'vitest';
import { admit, lastPage, newcomer, SEEDS } from '../../../test/membership/joining-node.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import type { HearsayConfig } from '../contract/config.ts';
import { PROTOCOL_LEVEL } from '../wire/announcement.ts';
import { routeOf } from '../wire/member-codec.ts';
import { PENDING_JOINS_MAX } from './join-server.ts';

const CALM = { probeIntervalMs: 1e6, reconnectIntervalMs: 8e7, exchangeIntervalMs: 8e7 };
const namesOf = (prefix: string, length: number) => Array.from({ length }, (_, i) => prefix + i);
const CROWD = namesOf('new', 48);

function seedAmong(others: number, config: Partial<HearsayConfig> = {}): IsolatedNode {
  const world = new IsolatedNode({ ...CALM, ...config }).startAmong(...namesOf('m', others));
  world.run(20_000);
  world.clearEffects();
  return world;
}

function inFirstSync(world: IsolatedNode): IsolatedNode {
  world.node['view'].progress.enterStage('refreshing');
  const seeds = ['10.0.0.0:7946'];
  world.command((node, env) => node.join(env, seeds));
  return world;
}

/** Lets nodes ask to join, and then send their entries. */
function join(world: IsolatedNode, names = CROWD): IsolatedNode {
  const announcement = { level: PROTOCOL_LEVEL, phase: 'syncing', hasData: false } as const;
  for (const name of names) {
    world.responsive.add(name);
    world.receive(name, { type: 'join', info: world.info(name), announcement });
  }
  world.run(5);
  for (const name of names) lastPage(world, name);
  return world;
}

function receivers(world: IsolatedNode, type: Parameters<IsolatedNode['sentOf']>[0]): string[] {
  return [...CROWD, ...namesOf('m', 200)].filter((name) => world.sentOf(type, name).length > 0);
}

function answerOffer(world: IsolatedNode, name: string): void {
  world.receive(name, { type: 'join-digest', hashes: [] });
  world.run(5);
}

const routesOf = (world: IsolatedNode, names: readonly string[]) =>
  names.map((name) => routeOf(world.book, world.route(name)));

describe('the seed', () => {
  test('serves the first nodes, and invites the rest of a crowd', () => {
    const world = join(seedAmong(0));
    expect(receivers(world, 'page')).toEqual(CROWD.slice(0, 31));
    expect(receivers(world, 'wave-invite')).toEqual(CROWD.slice(31));
  });

  test.for([
    ['are few compared with the cluster', () => join(seedAmong(400))],
    [
      'join a seed in its first sync, which leaves the waves to another',
      () => join(inFirstSync(seedAmong(0))),
    ],
    ['join a seed without adaptivePace', () => join(seedAmong(0, { adaptivePace: false }))],
  ] as const)('sends no wave to nodes that %s', ([, setUp]) => {
    const world = setUp();
    world.run(1000);
    expect(world.sent.filter(({ message }) => message.type.startsWith('wave'))).toEqual([]);
  });

  test('offers its list to eight nodes, and deals out the others and the older members', () => {
    const world = join(seedAmong(9));
    world.run(200);
    expect(receivers(world, 'wave-offer')).toEqual(CROWD.slice(0, 8));
    answerOffer(world, 'new0');
    expect(world.sentOf('wave', 'new0')[0]!.message).toMatchObject({
      relays: routesOf(world, ['new8', 'new16', 'new24', 'new32', 'new40']),
      leaves: routesOf(world, ['m0', 'm8']),
    });
  });

  test('sends another wave when its list has changed', () => {
    const world = join(seedAmong(0));
    world.run(200);
    for (const name of CROWD.slice(0, 8)) answerOffer(world, name);
    world.clearEffects();
    world.run(600);
    expect(world.sentOf('wave-offer')).toEqual([]);
    join(world, ['straggler']).run(200);
    expect(world.sentOf('wave-offer')).toHaveLength(8);
  });

  test('ends a join with one empty page when the wave has arrived', () => {
    const world = join(seedAmong(0));
    for (let i = 0; i < 2; i++) world.receive('new40', { type: 'wave-done' });
    world.run(5000);
    expect(world.sentOf('page', 'new40')).toMatchObject([{ message: { updates: [], last: true } }]);
  });

  test('serves the nodes that no wave reaches, a few at a time', () => {
    const world = join(seedAmong(0));
    const served = () =>
      new Set([...receivers(world, 'page'), ...receivers(world, 'referral')]).size;
    world.run(1400);
    expect(served()).toBe(31);
    world.run(200);
    expect(served()).toBe(31 + 4);
    world.run(1000);
    expect(served()).toBe(CROWD.length);
  });

  test('names each of the first nodes as a contact, because they may know only the seed', () => {
    const world = join(seedAmong(0), namesOf('new', 62));
    const first = world.sentOf('wave-invite').map(({ message }) => message.contacts[0]);
    expect(new Set(first)).toEqual(new Set(CROWD.slice(0, 31).map((name) => world.address(name))));
  });

  test('shows an invited node the instance that it replaces', () => {
    const world = seedAmong(0);
    const { peer, nodeId } = world.info('elsewhere');
    world.gossip('elsewhere', world.update('new40', 'left', { peer, nodeId, generation: 1 }));
    join(world);
    expect(world.sentOf('gossip', 'new40')[0]!.message.updates).toMatchObject([
      { info: { nodeId } },
    ]);
  });
});

describe('a parent', () => {
  test('goes around a child that is silent', () => {
    const world = join(seedAmong(0));
    world.run(200);
    for (const name of CROWD.slice(1, 8)) answerOffer(world, name);
    world.clearEffects();
    world.run(500);
    expect(receivers(world, 'wave-offer')).toEqual(['new8']);
    answerOffer(world, 'new0');
    expect(world.sentOf('wave', 'new0')[0]!.message.relays).toEqual([]);
  });

  test('goes around a child immediately if its connection fails', () => {
    const world = join(seedAmong(0));
    world.run(200);
    const { to, token } = world.sentOf('wave-offer', 'new3')[0]!;
    world.clearEffects();
    world.failSend(to, token, 'refused');
    expect(receivers(world, 'wave-offer')).toEqual(['new11']);
  });

  test('sends its leaves a digest, and nothing to nodes that are not members', () => {
    const world = seedAmong(3);
    world.receive('m0', { type: 'wave-offer' });
    const [relays, leaves] = [routesOf(world, ['new0']), routesOf(world, ['m1', 'new1'])];
    world.clearEffects();
    world.receive('m0', { type: 'wave', seed: world.info('m2').nodeId, relays, leaves });
    expect(world.sent).toMatchObject([{ to: world.route('m1'), message: { type: 'digest' } }]);
  });

  test('does bounded work for a flood of waves, and none for a wave without an offer', () => {
    const world = seedAmong(200);
    const leaves = routesOf(world, namesOf('m', 200));
    const wave = { type: 'wave', seed: world.info('m2').nodeId, relays: [], leaves } as const;
    world.receive('m0', wave);
    expect(world.sent).toEqual([]);
    for (let i = 0; i < 1000; i++) {
      world.receive('m0', { type: 'wave-offer' });
      world.receive('m0', wave);
    }
    expect(world.sent.length).toBeLessThan(70);
  });
});

describe('a new node', () => {
  function invited(): IsolatedNode {
    const world = newcomer({ seeds: SEEDS.slice(0, 1) });
    admit(world);
    world.receive('s1', { type: 'wave-invite', contacts: [world.address('contact')] });
    world.run(5);
    return world;
  }

  function waveOf(world: IsolatedNode, seed: string) {
    return { type: 'wave', seed: world.info(seed).nodeId, relays: [], leaves: [] } as const;
  }

  test('sends its entry first, and joins when its seed confirms the wave', () => {
    const world = invited();
    expect(world.updatesSent('self')).toHaveLength(1);
    world.receive('parent', { type: 'wave-offer' });
    lastPage(world, 'parent', 's1', 'other');
    world.receive('parent', waveOf(world, 's2'));
    expect(world.sentOf('wave-done')).toEqual([]);
    world.receive('parent', waveOf(world, 's1'));
    expect([world.sentOf('wave-done', 's1').length, world.eventsOf('joined')]).toEqual([1, []]);
    lastPage(world);
    expect(world.eventsOf('joined')).toMatchObject([{ members: 4 }]);
  });

  test('does not send its entry before a seed has accepted it', () => {
    const world = newcomer();
    world.receive('s1', { type: 'wave-invite', contacts: [] });
    expect(world.sentOf('page')).toEqual([]);
  });

  test('downloads from one parent at a time', () => {
    const world = invited();
    for (const parent of ['p1', 'p2']) world.receive(parent, { type: 'wave-offer' });
    expect(world.sentOf('join-digest', 'p2')).toEqual([]);
    lastPage(world, 'p1', 'other');
    expect(world.sentOf('join-digest', 'p2')[0]!.message.hashes).toHaveLength(2);
  });

  test('asks its contacts if the seed falls silent', () => {
    const world = invited();
    world.run(4000);
    expect(world.sentOf('join').map(({ to }) => to)).toContain(world.anyoneAt('contact'));
  });

  test('tells the seed if it leaves while it is waiting, because it is listed already', () => {
    const world = invited();
    world.command((node, env) => node.leave(env));
    world.run(100);
    expect(world.updatesSent('self').at(-1)).toMatchObject({ status: 'left' });
  });

  test('does not gossip the entries of a later wave', () => {
    const world = seedAmong(3);
    world.receive('m0', { type: 'wave-offer' });
    lastPage(world, 'm0', 'in-wave');
    lastPage(world, 'm0', 'afterwards');
    world.run(1000);
    const isGossiped = (name: string) => world.updatesSent(name).length > 0;
    expect(['in-wave', 'afterwards'].filter(isGossiped)).toEqual(['afterwards']);
  });
});

test('departed members do not raise the size of a crowd', () => {
  const world = seedAmong(0);
  world.gossip('m0', ...namesOf('gone', 600).map((name) => world.update(name, 'left')));
  expect(receivers(join(world), 'wave-invite')).toEqual(CROWD.slice(31));
});

test('a seed queues the requests above its limit, and checks them as others end', () => {
  const world = seedAmong(0);
  const names = namesOf('many', PENDING_JOINS_MAX + 100);
  for (const name of [...names, names.at(-1)!]) {
    world.responsive.add(name);
    world.receive(name, { type: 'join', info: world.info(name) });
  }
  expect(world.sentOf('probe')).toHaveLength(PENDING_JOINS_MAX);
  world.run(10);
  expect(world.sentOf('admit')).toHaveLength(names.length);
  expect(world.node.load).toMatchObject({ joinRequests: 0, turnedAway: { joinRequests: 0 } });
});
