import { expect, test } from 'vitest';
import { fixedList } from './fixed-list.ts';

test.for([
  { count: 40, listed: 3, loss: 0 },
  { count: 40, listed: 40, loss: 0.05 },
  { count: 40, listed: 3, loss: 0.05 },
  { count: 300, listed: 3, loss: 0.05 },
])(
  'no map of $count opens until a seed has power again ($listed seeds, loss $loss)',
  async ({ count, listed, loss }) => {
    const { restart, states, world } = fixedList(count, listed);
    world.powerOff('p2');
    world.loss(loss);
    await world.run(40_000);
    expect(states()).toEqual({ MAP_UNAVAILABLE: count - 1 });
    restart('p2');
    await world.run(15_000);
    expect(states()).toEqual({ 10: count });
  },
);
