/** Random faults find the bug in the first version of `examples/leader.ts`. */
import { expect, test } from 'vitest';
import { hastyLeader, leader } from '../../examples/leader.ts';
import { explore, ExploreError, type Exploration, type World } from '../../src/entries/testing.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'];

/** Half a minute after the last fault, all nodes have the same leader. */
function choosing(program: typeof leader): Exploration['test'] {
  return async (world: World) => {
    const choices = new Map<string, string>();
    for (const name of NAMES) {
      const seeds = name === 'a' ? [] : ['a'];
      const chosen = (choice: string) => choices.set(name, choice);
      world.start(name, async (io) => program(io, { seeds, chosen }));
    }
    await world.run(100_000);
    expect(NAMES.filter((name) => choices.get(name) === name)).toEqual(['a']);
  };
}

const SEEDS = 30;

test('the first version gets two leaders, and the error names the seed', async () => {
  const error: unknown = await explore({ seeds: SEEDS, test: choosing(hastyLeader) }).catch(
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(ExploreError);
  const { seed, faults, message } = error as ExploreError;
  expect(message).toContain(`seeds: [${seed}],`);
  expect(message).toContain("deeply equal [ 'a' ]");
  expect(message).toMatch(/with [1-4] of its \d+ faults/);
  expect(faults.length).toBeLessThanOrEqual(8); // Start and end of four faults.
  const replay = explore({ seeds: [seed], faults, test: choosing(hastyLeader) });
  await expect(replay).rejects.toThrow(`seed ${seed} failed`);
  await explore({ seeds: [seed], faults, test: choosing(leader) });
});

test('the second version passes the same seeds', async () => {
  const explored = await explore({ seeds: SEEDS, test: choosing(leader) });
  expect(explored).toEqual({ runs: SEEDS, elapsedMs: expect.closeTo(SEEDS * 100_000, 0) });
});
