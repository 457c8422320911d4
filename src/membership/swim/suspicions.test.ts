import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

const OTHERS = Array.from({ length: 99 }, (_, i) => `n${i}`);
const CALM = {
  probeIntervalMs: 40_000,
  suspicionAlpha: 0.1, // For a hundred members: Min 8 s, an eighth of it 1 s.
  exchangeIntervalMs: 86_400_000,
  reconnectIntervalMs: 86_400_000,
} as const;

/** Suspects this many of a hundred members by refusals, within two seconds. */
function refused(count: number, massRefusal: boolean): IsolatedNode {
  const world = new IsolatedNode({ ...CALM, massRefusal }).startAmong(...OTHERS);
  world.sendRegularly('n99');
  for (let i = 0; i < count; i++) {
    world.gossip('n99', world.suspicion(`n${i}`, ['n97:refused', 'n98:refused', 'n96:refused']));
    world.run(2000 / count);
  }
  return world;
}

function dead(world: IsolatedNode): number {
  return [...world.node.members()].filter(({ status }) => status === 'dead').length;
}

test('without massRefusal, each refusal counts', () => {
  const world = refused(40, false);
  world.run(3000);
  expect(dead(world)).toBe(40);
});

test('with massRefusal, refusals by a tenth of the members count', () => {
  const world = refused(10, true);
  world.run(3000);
  expect(dead(world)).toBe(10);
});

test('with massRefusal, refusals by more than a tenth count as timeouts', () => {
  const world = refused(40, true);
  world.run(3000);
  expect(dead(world)).toBeLessThanOrEqual(10);
  const early = dead(world);
  world.run(8000); // Three accusers with timeouts: 16 s.
  expect(dead(world)).toBe(early);
});

test('with massRefusal, refusals spread over time count', () => {
  const world = new IsolatedNode({ ...CALM, massRefusal: true }).startAmong(...OTHERS);
  world.sendRegularly('n99');
  for (let i = 0; i < 40; i++) {
    world.gossip('n99', world.suspicion(`n${i}`, ['n97:refused', 'n98:refused', 'n96:refused']));
    world.run(5000);
  }
  expect(dead(world)).toBe(40);
});
