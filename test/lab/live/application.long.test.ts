import { expect, test } from 'vitest';
import { hearsay, scratch } from '../../support/sim-command.ts';

test('nothing breaks a promise in 20 random deploys of an application', async () => {
  const words = 'sim search --faults application --seeds 20 --shrink-runs 0 --json --out';
  const { out } = await hearsay(...words.split(' '), scratch()('found'));
  expect(JSON.parse(out)).toMatchObject({ seeds: 20, found: [] });
});
