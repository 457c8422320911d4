/** Agents are killed and paused at random. Runs are longer in CI. */
import { expect, test } from 'vitest';
import { chaos, QUIET_MS_MAX } from './chaos.ts';
import { chaosScript } from './fault-script.ts';

const inCi = process.env['HEARSAY_CI'] !== undefined;
const size = inCi ? { agents: 20, roundMs: 25_000 } : { agents: 10, roundMs: 10_000 };

test('after random kills, pauses and restarts all agents agree', async () => {
  const report = await chaos({ ...size, seed: 7, rounds: 2, handles: inCi });
  expect(report.faults).toBeGreaterThan(inCi ? 20 : 5);
  for (const settled of report.settled) expect(settled).toBeLessThanOrEqual(QUIET_MS_MAX);
  if (inCi) expect(report.handlesAfter).toEqual(report.handlesBefore);
}, 600_000);

test('equal seeds give equal scripts, which only affect running agents', () => {
  const shape = { agents: 20, spared: 5, lengthMs: 600_000 };
  const script = chaosScript(1, shape);
  expect(chaosScript(1, shape)).toEqual(script);
  expect(chaosScript(2, shape)).not.toEqual(script);
  const upAt = new Map<number, number>();
  for (const { agent, atMs, forMs } of script) {
    expect(agent).toBeGreaterThanOrEqual(5);
    expect(atMs).toBeGreaterThanOrEqual(upAt.get(agent) ?? 0);
    expect(atMs + forMs).toBeLessThanOrEqual(600_000);
    upAt.set(agent, atMs + forMs);
  }
});
