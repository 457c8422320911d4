import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { World } from './world.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { StartOptions } from './simulated-process.ts';

async function start(identities: Record<'a' | 'b', NonNullable<StartOptions['identity']>>) {
  const world = new World();
  const nodes = {} as Record<'a' | 'b', Cluster>;
  const errors: unknown[] = [];
  for (const name of ['a', 'b'] as const) {
    world.start(
      name,
      async ({ joinCluster }) => {
        try {
          nodes[name] = await joinCluster({ name, seeds: ['a'] });
        } catch (error) {
          errors.push(error);
        }
      },
      { identity: identities[name] },
    );
    await world.run(2000);
  }
  return { world, errors, ...nodes };
}

test('a service call needs the right to send its name', async () => {
  const { world, a, b } = await start({ a: true, b: { send: ['allowed'], adapters: [] } });
  for (const name of ['allowed', 'other']) a.services.serve(name, () => name);
  await world.run(1000);
  expect(await world.until(b.services.send('allowed'))).toBe('allowed');
  await expect(world.until(b.services.send('other'))).rejects.toThrow(withCode('NOT_PERMITTED'));
  expect(() => b.services.serve('own', () => {})).toThrow(withCode('NOT_PERMITTED'));
});

test('a stream needs that right too, and its handler needs none', async () => {
  const { world, a, b } = await start({ a: { send: [] }, b: { send: ['allowed'] } });
  const items = Array.from({ length: 2000 }, (_, i) => i);
  for (const name of ['allowed', 'other']) a.services.serve(name, () => items.values());
  const read = async (name: string) => {
    const all: unknown[] = [];
    for await (const item of b.services.stream(name)) all.push(item);
    return all;
  };
  expect(await world.until(read('allowed'))).toEqual(items);
  await expect(world.until(read('other'))).rejects.toThrow(withCode('NOT_PERMITTED'));
});

test('calls beyond the role fail, and all others work', async () => {
  const role = { publish: ['logs'], write: ['b/*'], evict: false };
  const { world, a, b } = await start({ a: true, b: role });
  const refusal = { code: 'NOT_PERMITTED' };
  expect(b.identity?.role).toEqual(role);
  expect(() => b.evict('a')).toThrow(withCode('NOT_PERMITTED', 'evict "a"'));
  await expect(world.until(b.map.set('a/1', 1))).rejects.toMatchObject(refusal);
  await expect(world.until(b.map.delete('a/1'))).rejects.toMatchObject(refusal);
  await expect(world.until(b.topic('logs2').publish(1))).rejects.toMatchObject(refusal);
  await world.until(b.topic('logs').publish(1));
  await world.until(b.map.set('b/1', 1, { replicas: 1 }));
  expect(a.map.get('b/1')).toBe(1);
  const name = 'n'.repeat(128);
  a.receive(name, () => new Uint8Array(200_000));
  expect(await world.until(b.send('a', name, new Uint8Array(200_000)))).toHaveLength(200_000);
  const job = { voters: ['a', 'b'], due: b.wallMs };
  expect(await world.until(b.runOnce('job', job, () => {}))).toBe('ran');
});

test.each([
  [true, 'has no identity'],
  [false, 'does not use identities'],
])('both sides explain a mismatch (the seed has an identity: %s)', async (a, why) => {
  const { errors, world } = await start({ a, b: !a });
  expect(errors).toMatchObject([
    { code: 'IDENTITY_REFUSED', message: expect.stringContaining(why) },
  ]);
  expect(world.log.filter(({ text }) => text.includes(why))).toHaveLength(2);
});

test('a role is partial or has a name, as in the trust file', async () => {
  const { a, b } = await start({ a: 'reader', b: { write: 'jobs/*' } });
  expect(a.identity?.role).toMatchObject({ publish: [], write: [], evict: false, jobs: [] });
  expect(b.identity?.role).toEqual({ publish: [], write: ['jobs/*'], evict: false });
});

test.each([
  [{ writes: ['jobs/*'] }, 'did you mean `write`?'],
  [{ write: '*/jobs' }, '* is only allowed at the end'],
  ['root', 'choose one of admin, member, reader'],
  [null, 'expected an options object'],
])('the role %j is refused, and the name stays free', (identity, text) => {
  const world = new World();
  expect(() => world.start('a', () => {}, { identity } as StartOptions)).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining(text) }),
  );
  world.start('a', () => {});
});
