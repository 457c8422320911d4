import { expect, test } from 'vitest';
import { nodeAt, startStateCluster } from '../../../../test/state/state-cluster.ts';
import { bytesOf } from '../entries/value.ts';
import { Xoshiro128 } from '../../../core/index.ts';

type Cluster = ReturnType<typeof startStateCluster>;

const HOUR_MS = 3_600_000;

function write(world: Cluster, index: number, key: string, value: number): void {
  nodeAt(world, index).call(({ data }, env) => {
    data.mapSet(env, key, { kind: 'json', bytes: Buffer.from(`${value}`) });
  });
}

/** Expects the same map on each node, now and when all future stamps have come of age. */
function expectMaps(world: Cluster, expected: Readonly<Record<string, number>>): void {
  for (const runMs of [0, 2 * HOUR_MS]) {
    world.run(runMs);
    for (const { protocol } of world.hosts) {
      const entries = [...protocol.data.mapEntries()];
      const values = entries.map(({ key, value }) => [key, Number(Buffer.from(bytesOf(value)))]);
      expect(Object.fromEntries(values)).toEqual(expected);
    }
  }
}

test.each([0, 2])('a clock that was an hour ahead does no lasting harm, node %i', (index) => {
  const world = startStateCluster(3, 1);
  write(world, index, 'before', 1);
  world.run(2000);
  world.apply({ type: 'wall-jump', node: `n${index}`, byMs: HOUR_MS });
  write(world, index, 'refused', 1);
  write(world, index, 'replaced', 1);
  world.run(3000);
  world.apply({ type: 'wall-jump', node: `n${index}`, byMs: -HOUR_MS });
  write(world, 1, 'replaced', 2);
  write(world, index, 'before', 2);
  world.run(2000);
  expectMaps(world, { before: 2, refused: 1, replaced: 2 });
});

/** Other members accept steps of a few minutes. Long ones look as if the machine had slept. */
const STEPS_MS = [1 / 10, 2, 30, 24 * 365].map((hours) => hours * HOUR_MS);
const NODES = 4;
const KEYS = 8;

/** Sets clocks forwards and back while all nodes write. At the end, all clocks are right. */
function runClockSteps(seed: number, wrongClocksMax: number) {
  const random = new Xoshiro128(seed, 'clock steps');
  const world = startStateCluster(NODES, seed);
  const skews: number[] = Array.from({ length: NODES }, () => 0);
  const setClock = (index: number, skewMs: number): void => {
    world.apply({ type: 'wall-jump', node: `n${index}`, byMs: skewMs - skews[index]! });
    skews[index] = skewMs;
  };
  for (let step = 0; step < 40; step++) {
    const wrong = skews.flatMap((skewMs, index) => (skewMs === 0 ? [] : [index]));
    if (wrong.length >= wrongClocksMax) setClock(wrong[random.below(wrong.length)]!, 0);
    const stepMs = STEPS_MS[random.below(STEPS_MS.length)]! * (random.below(2) === 0 ? 1 : -1);
    setClock(random.below(NODES), random.float() * stepMs);
    if (random.below(8) === 0) world.apply({ type: 'restart', node: `n${random.below(NODES)}` });
    for (let i = 0; i < NODES; i++) write(world, i, `k${random.below(KEYS)}`, step);
    world.run(random.below(20_000));
  }
  for (let i = 0; i < NODES; i++) setClock(i, 0);
  return { random, world };
}

test.each([
  [1, 1],
  [2, 1],
  [3, 1],
  [4, 1],
  [5, NODES],
  [6, NODES],
  [7, NODES],
  [8, NODES],
  [21, NODES],
  [30, NODES],
])('the last write wins after clocks were wrong, seed %i, %i at a time', (seed, wrongClocksMax) => {
  const { random, world } = runClockSteps(seed, wrongClocksMax);
  // If most clocks were wrong, the nodes must first find out the time.
  if (wrongClocksMax > 1) world.run(10 * 60_000);
  const last: Record<string, number> = {};
  for (let i = 0; i < KEYS; i++) {
    last[`k${i}`] = 100 + i;
    write(world, random.below(NODES), `k${i}`, 100 + i);
  }
  world.run(60_000);
  expectMaps(world, last);
});
