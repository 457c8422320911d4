import { expect, test } from 'vitest';
import { SILENT } from '../../../src/core/logger.ts';
import { joinCluster } from '../../../src/entries/hearsay.ts';
import { FLEETS } from './fleets.ts';
import { startCrowd } from './start-crowd.ts';

test.for([
  ['lost-zone', { failures: 30, live: 70, upgraded: 0 }],
  ['bad-version', { failures: 32, live: 68, upgraded: 8 }],
  ['crash-loop', { failures: 10, live: 100, upgraded: 0 }],
  ['rollout', { failures: 0, live: 100, upgraded: 50 }],
] as const)('a real node sees the fleet %s', async ([name, expected], context) => {
  const crowd = await startCrowd(context, 100, FLEETS[name]);
  const cluster = await joinCluster({ name: 'real', logger: SILENT, ...crowd.joinOptions });
  context.onTestFinished(async () => void (await cluster.leave()));
  await cluster.synced;
  let failures = 0;
  cluster.on('member-failed', () => failures++);
  await FLEETS[name].play(crowd);
  const upgraded = cluster.members.where({ version: '2.15.0' }).length;
  expect({ failures, live: cluster.members.size - 1, upgraded }).toEqual(expected);
  expect(cluster.services.all()).toHaveLength(expected.live);
});
