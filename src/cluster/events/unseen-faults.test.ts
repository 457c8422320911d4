/** Faults that no caller sees reach the log. */
import { expect, test } from 'vitest';
import { SimulatedWorld } from '../../../test/support/simulated-world.ts';
import { SILENT } from '../../core/logger.ts';

async function start() {
  const lines: string[] = [];
  const log = (line: string): void => void lines.push(line);
  const logger = { ...SILENT, warn: log, error: log };
  const world = new SimulatedWorld();
  const nodes = await world.joinAll({ a: { logger }, b: { logger } });
  lines.length = 0;
  return { ...nodes, lines, world };
}

test('a failing handler of notify is logged at once, and its repetitions as a number', async () => {
  const { a, b, lines, world } = await start();
  b.receive('work', () => Promise.reject(new Error('out of ink')));
  const notify = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) a.notify('b', 'work');
    await world.run(1000);
  };
  await notify(100);
  expect(lines).toEqual([expect.stringMatching(/"work".*out of ink/)]);
  await world.run(10_000);
  await notify(7);
  expect(lines.slice(1)).toEqual([expect.stringMatching(/^100 /)]);
  expect(b.counters().listenerErrors).toBe(107);
});

test('a limited number of names without a handler is logged, as text', async () => {
  const { a, lines, world } = await start();
  await world.until(a.send('b', 'the caller gets this error').catch(() => {}));
  for (let i = 0; i < 1000; i++) a.notify('b', `typo\n${i}`);
  await world.run(1000);
  expect(lines[0]).toContain(String.raw`"typo\u{a}0" from a`);
  expect(lines).toHaveLength(32);
});

test('the error of a listener names its topic', async () => {
  const { a, lines, world } = await start();
  a.topic('deploys').on(() => Promise.reject(new Error('out of ink')));
  await world.until(a.topic('deploys').publish(1));
  await world.run(100);
  expect(lines).toEqual([expect.stringMatching(/"deploys".*out of ink/)]);
});
