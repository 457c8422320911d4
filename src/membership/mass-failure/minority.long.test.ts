import { expect, test } from 'vitest';
import { settledCluster } from '../../../test/membership/lost-machine.ts';

const SIZE = 150;
const GROUP = 10;

/** @param lose separates the group from the others */
function outnumbered(seed: number, lose: (others: string[], group: string[]) => object[]) {
  const cluster = settledCluster(SIZE, {}, seed);
  const { names, simulation } = cluster;
  const group = names.slice(0, GROUP);
  for (const fault of lose(names.slice(GROUP), group)) simulation.apply(fault as never);
  simulation.run(30_000);
  const [accused, returned] = [new Set<string>(), new Set<string>()];
  simulation.on(({ name }, event) => {
    if (event.type === 'accused') accused.add(name);
    if (event.type === 'member-rejoined') returned.add(event.member.name);
  });
  const counts = () => [...new Set(cluster.running.map(({ protocol }) => protocol.live))];
  return { accused, counts, group, returned, simulation };
}

test('only a returning minority refutes, and the dead stay dead', () => {
  for (const seed of [1, 2, 3]) {
    const { accused, counts, group, returned, simulation } = outnumbered(seed, (_, small) => [
      { type: 'partition', groups: [small] },
      { type: 'power-off', node: 'n99' },
    ]);
    expect(counts()).toEqual([GROUP, SIZE - GROUP - 1]);
    simulation.apply({ type: 'heal' });
    simulation.run(1000);
    expect(counts()).toEqual([SIZE - 1]);
    simulation.run(15_000);
    expect([[...accused].sort(), returned.has('n99')]).toEqual([group, false]);
  }
});

test('after a real loss of most members, one that slept through it learns of all deaths', () => {
  const { counts, returned, simulation } = outnumbered(1, (others) => [
    { type: 'pause', node: 'n0' },
    ...others.map((node) => ({ type: 'power-off', node })),
  ]);
  simulation.apply({ type: 'resume', node: 'n0' });
  simulation.run(2500);
  expect([counts(), [...returned]]).toEqual([[GROUP], ['n0']]);
});

test('a minority that is cut off again during its return checks the rest later', () => {
  const { counts, group, simulation } = outnumbered(1, (_, small) => [
    { type: 'partition', groups: [small] },
  ]);
  simulation.apply({ type: 'heal' });
  const hasReturned = () => group.some((name) => simulation.host(name).protocol.live > GROUP);
  while (!hasReturned()) simulation.run(0.1);
  simulation.apply({ type: 'partition', groups: [group] });
  simulation.run(3000);
  simulation.apply({ type: 'heal' });
  simulation.run(3000);
  expect(counts()).toEqual([SIZE]);
});
