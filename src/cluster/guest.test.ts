import { expect, onTestFinished, test, vi } from 'vitest';
import { World, type Cluster } from '../entries/testing.ts';
import { ConfirmedEvents } from '../features/topics/api/confirmed-events.ts';

async function join(world: World, name: string, zone?: string): Promise<Cluster> {
  let node: Cluster | undefined;
  world.start(name, async ({ joinCluster }) => {
    node = await joinCluster({
      name,
      seeds: ['a'],
      leaveTimeoutMs: 3000,
      ...(zone && { tags: { zone }, tuning: { zones: true } }),
      guest: name.startsWith('script'),
    });
  });
  await world.until(() => node !== undefined);
  return node!;
}

test('a guest leaves no member, state or event behind, also for newcomers', async () => {
  const world = new World();
  const [a, guest] = [await join(world, 'a'), await join(world, 'script')];
  const changed: string[] = [];
  a.on('state-changed', ({ name }) => changed.push(name));
  await world.until(guest.state.set('load', 1, { replicas: 1 }));
  await world.until(guest.leave());
  const late = await join(world, 'late');
  await world.run(70_000);
  for (const node of [a, late]) {
    expect([node.members.all().length, node.stateOf('script').size]).toEqual([2, 0]);
  }
  expect(changed).toEqual([]);
});

test('a guest hides neither isolation nor the loss of a zone, and causes neither', async () => {
  const world = new World();
  const a = await join(world, 'a', 'x');
  await join(world, 'b', 'y');
  await join(world, 'script-1', 'y');
  await join(world, 'script-2', 'z');
  const events: string[] = [];
  for (const type of ['isolated', 'zone-lost'] as const) a.on(type, () => events.push(type));
  await world.run(5000);
  expect(a.zones).toEqual([
    { name: 'x', members: 1, relays: ['a'] },
    { name: 'y', members: 1, relays: ['b'] },
  ]);
  for (const name of ['b', 'script-1', 'script-2']) {
    world.crash(name);
    await world.run(30_000);
    expect(events).toEqual(['zone-lost', 'isolated']);
  }
});

test.each(['event', 'entry', 'large value'])(
  'the %s of a guest is not delivered while only another guest has it',
  async (kind) => {
    const world = new World();
    await join(world, 'a');
    const [guest, other] = [await join(world, 'script-1'), await join(world, 'script-2')];
    for (const node of [guest, other]) node.topic('mail').on(() => {});
    await world.run(3000);
    world.pause('a');
    const value = 'x'.repeat(kind === 'large value' ? 500_000 : 1);
    const sent: Promise<unknown> =
      kind === 'event' ? guest.topic('mail').publish(value) : guest.map.set('key', value);
    await expect(world.until(sent)).rejects.toMatchObject({ code: 'WRITE_UNCONFIRMED' });
    const { undelivered } = await world.until(guest.leave());
    expect(undelivered).toMatchObject(kind === 'event' ? { events: 1 } : { map: ['key'] });
  },
);

test('a wait for an event ends although a later event was confirmed first', async () => {
  const world = new World();
  await join(world, 'a');
  const topic = (await join(world, 'script-1')).topic('mail');
  const wait = vi.spyOn(ConfirmedEvents.prototype, 'wait');
  onTestFinished(() => wait.mockRestore());
  await world.until(Promise.all([topic.publish(1), topic.publish(2)]));
  // A `publish` that yields to the event loop starts its wait late.
  const late = (wait.mock.contexts[0] as ConfirmedEvents).wait(...wait.mock.calls[0]!);
  await expect(world.until(late, 5000)).resolves.toBeUndefined();
});
