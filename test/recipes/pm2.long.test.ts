/** Runs the files of docs/recipes/pm2.md under pm2. */
import { expect, test } from 'vitest';
import { holdsOf, NO_VIOLATIONS, skippedTicksOf, violationsOf } from './check-history.ts';
import { pm2Deploys, STARTS_PER_ROUND } from './pm2-deploys.ts';

test('pm2 reloads and scales without a failed request, a lost job or a second holder', async () => {
  const { requests, entries } = await pm2Deploys(1);
  expect(requests.sent).toBeGreaterThan(0);
  expect(requests.failures).toEqual([]);
  expect(violationsOf(entries)).toEqual(NO_VIOLATIONS);
  expect(skippedTicksOf(entries)).toEqual([]);
  const holds = holdsOf(entries);
  expect(holds.filter(({ name }) => name === 'migrations')).toHaveLength(4 + STARTS_PER_ROUND);
  const importers = holds.filter(({ name }) => name === 'importer');
  expect(importers.length).toBeGreaterThanOrEqual(3); // Each reload replaces its holder.
  expect(importers.at(-1)!.untilMs).toBe(Infinity);
}, 600_000);
