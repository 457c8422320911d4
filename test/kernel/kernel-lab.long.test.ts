import { test } from 'vitest';
import { KernelLab } from './kernel-lab.ts';

test.concurrent('the router has no route out of the lab', async (context) => {
  const lab = await KernelLab.open(context, 1);
  context.expect(await lab.router.sh('ip -4 route')).toMatch(/^10\.0\.1\.0\/24 dev to1 .*$/);
});
