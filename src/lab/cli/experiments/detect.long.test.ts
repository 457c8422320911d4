import { expect, test } from 'vitest';
import { detect } from '../../api/single-runs.ts';
import { hearsay } from '../../../../test/support/sim-command.ts';

test('detect --json prints the documented fields', async () => {
  const { out } = await hearsay(
    ...'sim detect --design hearsay --nodes 10 --power-off --json'.split(' '),
  );
  const result: object = JSON.parse(out);
  expect(result).toEqual(
    detect({ design: 'hearsay', nodes: 10, crash: 1, powerOff: true, loss: 0, seed: 1 }),
  );
  expect(Object.keys(result).join(' ')).toBe(
    'design nodes crash loss seed firstSuspectedMs firstDeadMs allDeadMs falseSuspicions ' +
      'falseDeaths falseSuspicionViews falseDeathViews messagesPerNodePerSecond ' +
      'bytesPerNodePerSecond events traceHash ' +
      'observedMs finished falseSuspicionsPerNodeHour falseDeathsPerNodeHour',
  );
});

test.each(['--until 0', '--max-rounds 0', '--until 5s --max-rounds 3'])(
  'detect refuses %s',
  async (flags) => {
    const { code, error } = await hearsay('sim', 'detect', ...flags.split(' '));
    expect([code > 0, error]).toEqual([true, expect.stringContaining(flags.split(' ')[0]!)]);
  },
);

test('detect uses the rounds of the design for --max-rounds, and applies --latency', async () => {
  const run = async (flags: string) =>
    JSON.parse((await hearsay(...`sim detect --nodes 5 --json ${flags}`.split(' '))).out);
  expect(await run('--max-rounds 4')).toEqual(await run('--until 2s'));
  expect(await run('--max-rounds 4 --interval 1s')).toEqual(await run('--until 4s --interval 1s'));
  expect((await run('--design hearsay --latency 200ms')).allDeadMs).toBeGreaterThan(400);
  expect((await run('--design hearsay')).allDeadMs).toBeLessThan(400);
});

test('detect prints a table', async () => {
  const { out } = await hearsay(...'sim detect --nodes 10 --runs 2'.split(' '));
  expect(out).toMatch(/Heartbeat, nodes 10, loss 0, crashes 1\n\nmeasure +mean +±/);
  expect(out).toMatch(/\nlisted as dead by all, ms +\d+ +\d+ +10000 +\d+ +\d+ +\d+ +2\n/);
  expect(out).toMatch(/\nseeds 1–2\n[^]*--design hearsay/);
});

test('detect takes the timeouts of the heartbeat protocol', async () => {
  const { out } = await hearsay(...'sim detect --nodes 5 --suspect-after 20s --json'.split(' '));
  expect(JSON.parse(out).firstSuspectedMs).toBeGreaterThan(18_000);
});
