import { expect, test } from 'vitest';
import { hearsay } from '../../../../test/support/sim-command.ts';

test('a race between protocols says when their rounds differ', async () => {
  const race = 'sim converge --design hearsay,heartbeat --nodes 10 --runs 1'.split(' ');
  expect((await hearsay(...race)).out).toMatch(/200 ms.*500 ms[^]*--interval/);
  expect((await hearsay(...race, '--interval', '200ms')).out).not.toContain('--interval');
});
