// Tests for the runner of Node.js. `runners.long.test.ts` runs them with the package.
import assert from 'node:assert/strict';
import { mock, test } from 'node:test';

mock.timers.enable(); // Before the import, as in a setup file.
const { explore, World } = await import('hearsay/testing');
mock.timers.reset();

test('a world under node:test', async () => {
  const world = new World({ seed: 2 });
  const failed = [];
  world.start('a', async ({ joinCluster }) => {
    const cluster = await joinCluster({ name: 'a' });
    cluster.on('member-failed', ({ member }) => failed.push(member.name));
  });
  world.start('b', async ({ joinCluster }) =>
    joinCluster({ name: 'b', seeds: ['a'], retry: true }),
  );
  await world.run(5_000);
  world.crash('b');
  await world.until(() => failed.length > 0, 30_000);
  assert.deepEqual(failed, ['b']);
});

test('fake timers do not stop a world', async () => {
  mock.timers.enable();
  const world = new World();
  world.start('a', async ({ joinCluster }) => joinCluster({ name: 'a' }));
  await world.run(1_000);
  mock.timers.reset();
});

test('a failing seed', async () => {
  const fails = explore({
    seeds: 3,
    async test(world) {
      world.start('a', async ({ sleep }) => {
        await sleep(500);
        if (world.seed === 2) throw new Error('of seed two');
      });
      await world.run(1_000);
    },
  });
  await assert.rejects(fails, /^ExploreError: seed 2 failed after 1 passed: .* of seed two/);
});
