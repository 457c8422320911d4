import { expect, test } from 'vitest';
import { voters, four } from '../../../test/support/run-once-voters.ts';

const DAY_MS = 86_400_000;

test('after a day a job is refused, even if all clocks go back', async () => {
  const { call, nodes, settle, world } = await four({ preset: 'wan' });
  await settle(call('a'));
  await world.run(DAY_MS + 120_000);
  expect(nodes.a.counters().resources).toContainEqual(
    expect.objectContaining({ what: 'votes', count: 0 }),
  );
  expect(await settle(call('b'))).toEqual(['JOB_TOO_OLD']);
  for (const node of voters) world.apply({ type: 'wall-jump', node, byMs: -DAY_MS });
  expect(await settle(call('b'))).toEqual(['no-majority']);
});
