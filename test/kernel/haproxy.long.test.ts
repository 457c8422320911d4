/** The HAProxy recipe as printed. `npm run bench -- --only haproxy` times the same steps. */
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';
import { HaproxySite } from './haproxy-site.ts';
import { eventually, KernelLab, skipWithoutNamespaces } from './kernel-lab.ts';
import { BALANCER } from './proxy-site.ts';

beforeAll(ensureBuilt, BUILD_MS_MAX);

test('HAProxy follows registrations, and keeps them through a cut', async (context) => {
  skipWithoutNamespaces(context, 'haproxy', 'python3');
  const site = new HaproxySite(await KernelLab.open(context, BALANCER));
  context.onTestFinished(async () => site.close());
  await site.start();

  await site.killServer(1);
  await site.untilServing([2]);
  // The kill may have cut one response short.
  const from = site.answers.length;
  await site.addServer(3);
  await site.untilServing([2, 3]);
  await site.stopBalancerAgent();
  await site.startServer(1);
  await site.startBalancerAgent();
  await site.untilServing([1, 2, 3]);

  await site.setCutOff(true);
  await eventually(async () => expect(await site.liveMembers()).toBe(1));
  await sleep(DEFAULT_HOLD_MS);
  expect(await site.upstream()).toEqual([1, 2, 3]);
  await site.setCutOff(false);
  await eventually(async () => expect(await site.liveMembers()).toBe(4));
  await site.setOffered(2, false);
  await site.untilServing([1, 3]);
  expect(site.answers.slice(from)).not.toContain(0);
});

/** After this time without an answer, HAProxy would drop its servers by default. */
const DEFAULT_HOLD_MS = 30_000;
