/** The nginx recipe as printed. `npm run bench -- --only nginx` times the same steps. */
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';
import { eventually, KernelLab, skipWithoutNamespaces } from './kernel-lab.ts';
import { NginxSite } from './nginx-site.ts';
import { BALANCER } from './proxy-site.ts';

beforeAll(ensureBuilt, BUILD_MS_MAX);

test('nginx follows healthy servers, and keeps them if its agent is cut off', async (context) => {
  skipWithoutNamespaces(context, 'nginx', 'jq', 'python3');
  const site = new NginxSite(await KernelLab.open(context, BALANCER), FAST);
  context.onTestFinished(async () => site.close());
  await site.start();

  await site.killServer(1);
  await site.untilServing([2]);
  // The kill may have cut one response short.
  const from = site.answers.length;
  await site.addServer(3);
  await site.untilServing([2, 3]);
  await site.setOffered(2, false);
  await site.untilServing([3]);

  await site.stopBalancerAgent();
  await site.setOffered(2, true);
  await site.startBalancerAgent();
  await site.untilServing([2, 3]);

  const { reloads } = site;
  await site.setCutOff(true);
  await eventually(async () => expect(await site.liveMembers()).toBe(1));
  await sleep(HOOK_MS);
  await site.stopBalancerAgent();
  await site.startBalancerAgent(); // It starts alone.
  await sleep(HOOK_MS);
  expect([await site.upstream(), site.reloads]).toEqual([[2, 3], reloads]);

  await site.setOffered(3, false);
  await site.setCutOff(false);
  await site.untilServing([2]);
  expect(site.answers.slice(from)).not.toContain(0);
});

/** Only makes the test shorter. */
const FAST = '--preset local --start-alone-after 2 --leave-timeout 1';
/** Long enough for a hook that shouldn't run to do so. */
const HOOK_MS = 1500;
