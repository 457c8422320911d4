import { expect, test } from 'vitest';
import { newcomer, SEEDS } from '../../../test/membership/joining-node.ts';

function alone(seeds: readonly string[]) {
  const world = newcomer({ seeds });
  world.command((node, env) => node.startAlone(env));
  return world;
}

test('a seed at which this node has answered itself is not unreachable', () => {
  for (const [seeds, unreachable] of [
    [SEEDS.slice(0, 1), undefined],
    [SEEDS, SEEDS.slice(1)],
  ]) {
    const { node } = alone(seeds!);
    expect(node.unreachableSeeds).toEqual(seeds);
    node.handleAlias(SEEDS[0]!, node.info.nodeId);
    expect(node.unreachableSeeds).toEqual(unreachable);
  }
});

test('a seed that advertises another address counts as met after it has left', () => {
  const world = alone(SEEDS);
  world.gossip('b', world.update('b', 'left'));
  expect(world.node.unreachableSeeds).toEqual(SEEDS);
  world.node.handleAlias(SEEDS[0]!, world.info('b').nodeId);
  expect(world.node.unreachableSeeds).toBe(undefined);
});
