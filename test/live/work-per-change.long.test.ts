/** In a large cluster, a change must cost work in proportion to the members that it concerns. */
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { afterEach, expect, test, vi, type TestContext } from 'vitest';
import { SILENT } from '../../src/core/logger.ts';
import { joinCluster } from '../../src/entries/hearsay.ts';
import { StateFeature } from '../../src/features/state/protocol.ts';
import { MemberList } from '../../src/membership/list/member-list.ts';
import { Agents } from '../agent/agents.ts';
import { startCrowd } from '../support/crowd/start-crowd.ts';

const agents = new Agents();
afterEach(() => void vi.restoreAllMocks());

async function amongCrowd(context: TestContext) {
  const crowd = await startCrowd(context, 200, { profile: () => ({ services: ['web'] }) });
  const cluster = await joinCluster({ name: 'real', logger: SILENT, ...crowd.joinOptions });
  context.onTestFinished(async () => void (await cluster.leave()));
  await cluster.synced;
  return { crowd, cluster, zone: crowd.where({ zone: 'eu-west-1c' }) };
}

test('watchers and listeners of services read only the offers that changed', async (context) => {
  const { cluster, crowd, zone } = await amongCrowd(context);
  const [lengths, healthy]: [number[], number[]] = [[], []];
  const watch = async () => {
    for await (const { length } of cluster.services.watch('web')) lengths.push(length);
  };
  for (let i = 0; i < 3; i++) void watch();
  cluster.services.on('service-failed', (event) => healthy.push(event.healthy));
  const reads = vi.spyOn(StateFeature.prototype, 'get');
  await crowd.report(zone, { load: 7 });
  expect(reads).toHaveBeenCalledTimes(zone.length); // Only to see that the offers still exist.
  expect(cluster.services.list('web').filter(({ load }) => load === 7)).toHaveLength(60);
  expect(lengths).toEqual([200, 200, 200]);
  await crowd.fail(zone);
  expect([lengths.at(-1), healthy.length, healthy.at(-1)]).toEqual([140, 60, 140]);
  expect(reads.mock.calls.length).toBeLessThan(10 * zone.length);
});

test('a listener that iterates the members rebuilds only those that changed', async (context) => {
  const { cluster, crowd, zone } = await amongCrowd(context);
  let live = [...cluster.members];
  cluster.on('member-failed', () => (live = [...cluster.members]));
  const builds = vi.spyOn(MemberList.prototype, 'member');
  await crowd.fail(zone);
  expect(live).toHaveLength(141);
  expect(builds.mock.calls.length).toBeLessThan(10 * zone.length);
});

test('the HTTP stream of a large service merges a burst into a few lists', async (context) => {
  const crowd = await startCrowd(context, 1000, { profile: () => ({ services: ['web'] }) });
  const { agent } = await agents.start({ name: 'real', http: '0', ...crowd.joinOptions });
  await agent.cluster.synced;
  const { body } = await fetch(`${agent.url}/v1/services/web?watch=true`);
  const failOneByOne = async () => {
    for (const member of crowd.members.slice(-100)) await crowd.fail([member]);
  };
  const failing = failOneByOne();
  const lengths: number[] = [];
  for await (const line of createInterface(Readable.from(body!))) {
    if (line.startsWith('data: ')) lengths.push(JSON.parse(line.slice(6)).instances.length);
    if (lengths.at(-1) === 900) break;
  }
  await failing;
  expect(lengths.at(-1)).toBe(900);
  expect(lengths.length).toBeLessThan(40);
});
