import type { World } from '../../src/entries/testing.ts';
import { JoinStory } from './join-story.ts';

/**
 * One of 20 members drops all packets for a moment, while another changes a tag and its state.
 * Returns the time from the end of the blip until the first one has each change.
 */
export async function missInBlip(world: World, blipMs: number) {
  const { clusters } = await new JoinStory(world).found(20);
  await world.run(60_000 + ((world.seed * 137) % 1000));
  const [viewer, writer] = [clusters.get('old3')!, clusters.get('old7')!];
  world.loss(1, 'old3');
  writer.setTags({ weight: '0' });
  writer.state.set('drained', true);
  await world.run(blipMs);
  world.loss(0, 'old3');
  const fromMs = world.elapsedMs;
  let [tagMs, stateMs] = [Infinity, Infinity];
  await world.until(() => {
    const ms = world.elapsedMs - fromMs;
    if (viewer.members.get('old7')?.tags['weight'] === '0') tagMs = Math.min(tagMs, ms);
    if (viewer.stateOf('old7')?.get('drained') === true) stateMs = Math.min(stateMs, ms);
    return Math.max(tagMs, stateMs) < Infinity;
  });
  world.close();
  return { tagMs, stateMs };
}
