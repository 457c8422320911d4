import { beforeAll, test } from 'vitest';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';
import { eventually, KernelLab } from './kernel-lab.ts';

beforeAll(ensureBuilt, BUILD_MS_MAX);

test.concurrent('members talk until the router drops their traffic', async (context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, 2);
  const [a] = await lab.startAll(() => ({ preset: 'local' }));
  const echo = async () =>
    a!.run(async ({ cluster }, text) => cluster.send('n2', 'echo', text), 'hello');
  expect(await echo()).toBe('hello');
  await lab.router.filter(['drop']);
  await eventually(() => expect(a!.events).toContain('member-suspected n2'));
  await lab.router.filter([]);
  await eventually(async () => expect(await echo()).toBe('hello'));
});

test.concurrent('the router has no route out of the lab', async (context) => {
  const lab = await KernelLab.open(context, 1);
  context.expect(await lab.router.sh('ip -4 route')).toMatch(/^10\.0\.1\.0\/24 dev to1 .*$/);
});
