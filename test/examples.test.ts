import { readFileSync } from 'node:fs';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { AppProcess } from './support/app-process.ts';
import { BUILD_MS_MAX, ensureBuilt } from './support/ensure-built.ts';

beforeAll(ensureBuilt, BUILD_MS_MAX);

/** Returns the output before the first kill, and after each. */
async function run(name: string): Promise<string[]> {
  const path = `examples/${name}.mjs`;
  expect(readFileSync(path, 'utf8').split('\n').length).toBeLessThanOrEqual(80);
  const app = new AppProcess([path]);
  onTestFinished(async () => app.kill());
  expect([await app.ended(), app.lines]).toEqual([0, app.lines]);
  return app.lines.join('\n').split(' is killed');
}

test('a job runs once while a majority is up', async () => {
  const [three, two, one] = await run('run-once');
  const keys = `${three}${two}${one}`.match(/\S+(?= runs on)/g);
  expect(keys).toEqual([...new Set(keys)]);
  expect(two).toMatch(/runs on [bc]/);
  expect(one).toContain('c finds no majority');
});

test('only the keys of a killed worker move', async () => {
  const [before, after] = await run('worker-pool');
  const keys = before!.match(/\w+(?=: visit 1 on w1)/g)!;
  expect(after).toContain(`moved: ${keys.join(', ')}\n`);
  expect(after!.match(/\w+(?=: visit 1 )/g)).toEqual(keys);
});

test('skills disappear with their agent', async () => {
  const [before, after] = await run('skills');
  expect(before).toContain('count by ash: 3 words');
  expect(after).toContain('shout by elm: NEWS TRAVELS FAST\n  count: no agent has this skill');
});
