import { expect, test } from 'vitest';
import { hearsay, scratch } from '../../../../test/support/sim-command.ts';

test('search reports the number of violations and the coverage', async () => {
  const { out } = await hearsay(...'sim search --seeds 3 --from 7 --nodes 3'.split(' '));
  expect(out).toMatch(/^hearsay, seeds 7–9: 0 violations\n/);
  expect(out).toMatch(/\nmark +indirect-probe +[1-3]\n/);
  const json: unknown = JSON.parse(
    (await hearsay(...'sim search --seeds 3 --from 7 --nodes 3 --json'.split(' '))).out,
  );
  expect(json).toMatchObject({ design: 'hearsay', from: 7, seeds: 3, found: [] });
  expect(process.exitCode).toBe(undefined);
});

test('search writes the smallest scenario to a file for replay', async () => {
  const folder = scratch()('.');
  // About one seed in ten gives a violation.
  const flags = '--first --design heartbeat --nodes 5 --seeds 25 --out'.split(' ').concat(folder);
  const { out } = await hearsay('sim', 'search', ...flags);
  expect(process.exitCode).toBe(1);
  const file = /hearsay sim replay (\S+)/.exec(out)?.[1] ?? '';
  expect(out).toMatch(/^seed \d+: [a-z].*\n {2}at \d+ ms, at \S+: .*\n {2}smallest scenario: /);
  expect(out).toMatch(new RegExp(`\nHeartbeat, seeds 1–${/\d+/.exec(out)![0]}: 1 violation\n`));
  expect((await hearsay('sim', 'replay', file)).out).toMatch(/as recorded\n.* violation of /);
});
