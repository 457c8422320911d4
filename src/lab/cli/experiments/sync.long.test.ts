import { expect, test } from 'vitest';
import { SYNC_STRATEGIES, SyncTrial } from '../../studies/state/sync.ts';
import { hearsay } from '../../../../test/support/sim-command.ts';

test('sync --json prints the documented fields and the CPU time', async () => {
  const flags = 'sim sync --strategy rateless --facts 300 --differences 20 --seed 3 --json';
  const { cpuMs, ...result } = JSON.parse((await hearsay(...flags.split(' '))).out);
  const trial = new SyncTrial({ facts: 300, differences: 20, seed: 3 });
  expect(result).toEqual(trial.run({ strategy: 'rateless' }));
  expect(cpuMs).toBeGreaterThan(0);
  expect(Object.keys(result).join(' ')).toBe(
    'strategy mode facts differences owners seed bytes factBytes messages roundTrips symbols ' +
      'complete',
  );
  const runs = JSON.parse((await hearsay(...flags.split(' '), '--runs', '2')).out);
  expect(runs.map(({ seed }: { seed: number }) => seed)).toEqual([3, 4]);
});

test('sync compares all strategies and names the cheapest by number of differences', async () => {
  const { out } = await hearsay(...'sim sync --facts 200 --differences 4'.split(' '));
  for (const strategy of SYNC_STRATEGIES) expect(out).toContain(`\n${strategy} `);
  expect(out).toMatch(/Fewest bytes: rateless from 0/);
});

test('the advice of sync holds for the given number of differences', async () => {
  const { out } = await hearsay(...'sim sync --facts 1000 --differences 80'.split(' '));
  expect(out).toContain('three-way from 80 differences');
});

test('sync rejects contradicting options', async () => {
  const refused = (flags: string) => hearsay(...`sim sync ${flags}`.split(' '));
  expect(await refused('--facts 10 --differences 21')).toMatchObject({ code: 2, out: '' });
  const { code, error } = await refused('--strategy digest --mode push');
  expect([code, error]).toEqual([2, expect.stringMatching(/--mode: digest .*push-pull/)]);
});
