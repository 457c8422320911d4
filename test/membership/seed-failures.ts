/** The only seed fails 20 to 220 ms after a crowd of 50 to 70 processes has started. */
import { Xoshiro128 } from '../../src/core/index.ts';
import type { World } from '../../src/entries/testing.ts';
import { JoinStory, type JoinOutcome } from './join-story.ts';

/** `zone`: a third of the crowd loses power too. `founder`: the seed is the only older member. */
export const SEED_FAILURES = [
  'crash',
  'restart',
  'power-off',
  'zone',
  'pause',
  'leave',
  'founder',
] as const;

/** Returns the outcomes of the surviving processes that the seed had admitted. */
export async function failSeedInCrowd(
  world: World,
  failure: (typeof SEED_FAILURES)[number],
): Promise<JoinOutcome[]> {
  const random = new Xoshiro128(world.seed, failure);
  const story = await new JoinStory(world).found(failure === 'founder' ? 1 : 5);
  const seed = story.clusters.get('old0')!;
  const crowd = story.startCrowd(50 + random.below(21));
  await world.run(20 + 200 * random.float());
  const admitted = crowd.filter((name) => seed.members.get(name) !== undefined);
  const lost = failure === 'zone' ? admitted.filter(() => random.below(3) === 0) : [];
  for (const name of lost) world.powerOff(name);
  if (failure === 'power-off' || failure === 'zone') world.powerOff('old0');
  else if (failure === 'pause') world.pause('old0');
  else if (failure === 'leave') void seed.leave();
  else world.crash('old0');
  const backAtMs = world.elapsedMs + 5000 * random.float();
  if (failure === 'pause') world.at(backAtMs, () => world.resume('old0'));
  if (failure === 'restart') world.at(backAtMs, () => world.restart('old0'));
  const outcomes = await story.outcomesOf(admitted.filter((name) => !lost.includes(name)));
  world.close();
  return outcomes;
}
