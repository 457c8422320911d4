import { expect, onTestFinished, test, vi } from 'vitest';
import { joinCluster } from '../join-cluster.ts';

test('a named node joins through HEARSAY_JOIN', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const seed = await joinCluster({ name: 'seed', bind: '127.0.0.1:0', cluster: 'named' });
  onTestFinished(async () => void (await seed.leave()));
  vi.stubEnv('HEARSAY_JOIN', seed.self.address);
  vi.stubEnv('HEARSAY_CLUSTER', 'named');
  const node = await joinCluster({ name: 'web-1', bind: '127.0.0.1:0' });
  expect([...node.members].map(({ name }) => name).sort()).toEqual(['seed', 'web-1']);
  await node.leave();
});
