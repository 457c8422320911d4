/** What `joinCluster` returns in a mass start, and how soon. Times are simulated. */
import { setMaxListeners } from 'node:events';
import { expect, test } from 'vitest';
import { World } from '../../src/entries/testing.ts';
import { LISTEN_MS } from '../../src/membership/list/missing-process.ts';
import { missInBlip } from './blip.ts';
import { JoinStory, KEYS, warnsOfData } from './join-story.ts';
import { failSeedInCrowd, SEED_FAILURES } from './seed-failures.ts';

const slowest = (outcomes: readonly { tookMs: number }[]) =>
  Math.max(...outcomes.map(({ tookMs }) => tookMs));

test.for(SEED_FAILURES)('after a seed failure (%s), the admitted get the map', async (failure) => {
  for (const seed of [1, 2, 3]) {
    const outcomes = await failSeedInCrowd(new World({ seed }), failure);
    expect(outcomes.length).toBeGreaterThan(20);
    expect(outcomes.filter((one) => one.keys < KEYS || warnsOfData(one))).toEqual([]);
    expect(outcomes.filter(({ tookMs }) => tookMs > 3000).length).toBeLessThan(
      outcomes.length / 20,
    );
  }
});

/** The founder crashes between its list and its data. */
async function loseSeed(members: number, keys: number, restartAfterMs?: number, skewMs = 0) {
  const world = new World({ seed: 1 });
  const story = await new JoinStory(world).found(members, keys);
  story.start('new');
  world.apply({ type: 'wall-jump', node: 'new', byMs: skewMs });
  await world.until(() => story.clusters.get('old0')!.members.get('new') !== undefined);
  world.crash('old0');
  if (restartAfterMs) world.at(world.elapsedMs + restartAfterMs, () => world.restart('old0'));
  return (await story.outcomesOf(['new']))[0]!;
}

test('while the only seed is down, the map stays closed', async () => {
  const { code, warnings } = await loseSeed(1, KEYS, undefined);
  expect(code).toBeUndefined();
  expect(warnings.at(-1)).toMatch(/map cannot be read yet.* 10\.0\.0\.1:7946/);
});

test.for([100, 3000])(
  'if the only copy is lost, the warning names the seed; restart after %s ms',
  async (restartAfterMs) => {
    const { code, keys, warnings } = await loseSeed(1, KEYS, restartAfterMs);
    expect([code, keys]).toEqual([undefined, 0]);
    expect(warnings.at(-1)).toMatch(/without .* state and map.* went away/);
  },
);

test.for([0, KEYS])('an older member replaces a lost seed that had %i keys', async (keys) => {
  for (const skewMs of [0, 30_000, -30_000]) {
    const outcome = await loseSeed(3, keys, 100, skewMs);
    expect([outcome.code, outcome.keys, warnsOfData(outcome)]).toEqual([undefined, keys, false]);
  }
});

test('a partial copy does not vouch for the restarted, empty seed', async () => {
  const world = new World({ seed: 1 });
  const story = await new JoinStory(world).found(1, 0);
  const { map } = story.clusters.get('old0')!;
  for (let i = 0; i < 1500; i++) void map.set(`key${i}`, 'x'.repeat(400));
  world.apply({ type: 'bandwidth', node: 'old0', bitsPerSecond: 4e6 });
  story.start('new');
  await world.run(600);
  world.crash('old0');
  world.at(world.elapsedMs + 500, () => world.restart('old0'));
  const [outcome] = await story.outcomesOf(['new']);
  expect([outcome!.keys > 0, outcome!.keys < 1500, warnsOfData(outcome!)]).toEqual([
    true,
    true,
    true,
  ]);
});

test('a seed that resumes is asked again, although other sources are untried', async () => {
  const world = new World({ seed: 1 });
  const story = await new JoinStory(world).found(8);
  story.start('new');
  await world.until(() => story.clusters.get('old0')!.members.get('new') !== undefined);
  world.pause('old0');
  for (let i = 1; i < 8; i++) world.powerOff(`old${i}`);
  world.at(world.elapsedMs + 1500, () => world.resume('old0'));
  const outcomes = await story.outcomesOf(['new']);
  expect([outcomes[0]!.keys, slowest(outcomes) < 2000]).toEqual([KEYS, true]);
});

test('if starting processes are seeds too, each join has the running members', async () => {
  const running = ['old0', 'old1', 'old2', 'old3', 'old4'];
  const seeds = [...running, ...Array.from({ length: 20 }, (_, i) => `new${i}`)];
  for (let seed = 1; seed <= 10; seed++) {
    const story = await new JoinStory(new World({ seed })).found(running.length);
    for (const { keys, members } of await story.outcomesOf(story.startCrowd(20, { seeds })))
      expect([keys, members]).toEqual([KEYS, expect.arrayContaining(running)]);
  }
});

test('200 processes that are all seeds join within a second', async () => {
  const story = await new JoinStory(new World({ seed: 1 })).found(3);
  const seeds = ['old0', 'old1', 'old2', ...Array.from({ length: 200 }, (_, i) => `new${i}`)];
  expect(slowest(await story.outcomesOf(story.startCrowd(200, { seeds })))).toBeLessThan(1000);
});

test('a new cluster whose seeds are all starting is ready once they have listened', async () => {
  const story = new JoinStory(new World({ seed: 1 }), { seeds: ['new0', 'new1', 'new2'] });
  const outcomes = await story.outcomesOf(story.startCrowd(200));
  expect(outcomes.filter(({ code, warnings }) => code ?? warnings.length)).toEqual([]);
  expect(slowest(outcomes)).toBeLessThan(LISTEN_MS + 400);
});

test('a seed gives 300 processes a small map at once', async () => {
  const story = await new JoinStory(new World({ seed: 1 })).found(1);
  const outcomes = await story.outcomesOf(story.startCrowd(300));
  expect(new Set(outcomes.map(({ keys }) => keys))).toEqual(new Set([KEYS]));
  expect(slowest(outcomes)).toBeLessThan(400);
});

test.for([15, 100, 205, 210, 215])('joins cancelled after %i ms are not failures', async (ms) => {
  const world = new World({ seed: 1 });
  const story = await new JoinStory(world).found(5);
  const failed: string[] = [];
  for (const cluster of story.clusters.values())
    cluster.on('member-failed', ({ member }) => failed.push(member.name));
  const controller = new AbortController();
  setMaxListeners(70, controller.signal);
  const crowd = story.startCrowd(70, { signal: controller.signal });
  world.at(world.elapsedMs + ms, () => controller.abort());
  const outcomes = await story.outcomesOf(crowd);
  await world.run(30_000);
  expect(outcomes.filter(({ code }) => code === 'ABORTED').length).toBeGreaterThan(0);
  expect(outcomes.filter((one) => !one.code && one.keys < KEYS && !warnsOfData(one))).toEqual([]);
  expect(failed).toEqual([]);
});

test.for([1500, 3000])('what a member misses in a blip of %i ms arrives within 5 s', async (ms) => {
  for (let seed = 1; seed <= 10; seed++) {
    const { stateMs, tagMs } = await missInBlip(new World({ seed }), ms);
    expect(Math.max(stateMs, tagMs), `seed ${seed}`).toBeLessThan(5000);
  }
});

test('an older member goes before a seed that has started alone since the join began', async () => {
  const world = new World({ seed: 1 });
  const story = await new JoinStory(world).found(1);
  story.start('first');
  await world.until(() => story.clusters.get('old0')!.members.get('first') !== undefined);
  world.pause('old0');
  world.at(world.elapsedMs + 4500, () => world.resume('old0'));
  story.start('late', 0, { seeds: ['first', 'founder'] });
  story.start('founder', 100, { seeds: [] });
  world.apply({ type: 'partition', groups: [['founder']] });
  world.at(world.elapsedMs + 800, () => world.apply({ type: 'heal' }));
  const [outcome] = await story.outcomesOf(['late']);
  expect([outcome!.keys, warnsOfData(outcome!)]).toEqual([KEYS, false]);
});
