/** Processes that discovery shows, but that must not count as missing. */
import { randomBytes, randomUUID } from 'node:crypto';
import { expect, test, type TestContext } from 'vitest';
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { SILENT } from '../../core/logger.ts';
import { createNode } from '../create-node.ts';

const secret = (): string => randomBytes(32).toString('base64');

function create({ onTestFinished }: TestContext, options: DiscoveryOptions) {
  const node = createNode({ ...options, logger: SILENT });
  onTestFinished(async () => void (await node.cluster.leave()));
  return node;
}

test('a process with another secret in the same folder', async (context) => {
  const common = { oneMachine: true, cluster: randomUUID() };
  const nodes = [secret(), secret()].map((own) => create(context, { ...common, secret: own }));
  for (const { cluster } of nodes) {
    await cluster.join();
    await cluster.synced;
  }
  await expect.poll(() => nodes.flatMap(({ missing }) => missing), { timeout: 30_000 }).toEqual([]);
});

test('a seed whose member advertises another address', async (context) => {
  const common = { secret: secret(), bind: '0.0.0.0:0', advertise: '127.0.0.1' };
  const first = create(context, { ...common, name: 'a' });
  await first.cluster.join();
  const seeds = [first.cluster.self.address.replace('127.0.0.1', '127.0.0.2')];
  const { cluster } = create(context, { ...common, name: 'b', seeds });
  await cluster.join();
  expect(await cluster.cache('rows').delete('7')).toMatchObject({ unconfirmed: [] });
});
