/** The recipes that need only Node.js. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../systems/live/program-process.ts';
import { NO_VIOLATIONS, violationsOf } from './check-history.ts';
import { monotonicMs } from './history.ts';
import { Machine } from './machine.ts';
import { Visitor } from './visitor.ts';

async function start(...args: string[]) {
  const machine = new Machine();
  onTestFinished(async () => machine.close());
  const [port] = await freePorts(1);
  const parent = machine.start(args, { PORT: String(port) });
  const seeOneSite = async (size: number) =>
    new Visitor(machine.history).seeOneSite([`http://127.0.0.1:${port}`], size);
  return { app: machine.app, history: machine.history, parent, seeOneSite };
}

test('node:cluster replaces a killed holder, and all workers leave at the end', async () => {
  const { history, parent, seeOneSite } = await start('primary.mjs', '3');
  await seeOneSite(3);
  const holder = await history.next(/^holds importer/, 0);
  history.signal(holder.pid, 'SIGKILL');
  await history.next(/^holds importer/, holder.atMs);
  await seeOneSite(3);
  await parent.kill('SIGTERM');
  const exits = history.matching(/^exits/).map(({ text }) => text);
  expect(exits).toEqual(Array(4).fill('exits with code 0'));
  expect(violationsOf(history.entries)).toEqual(NO_VIOLATIONS);
});

test('node --watch runs the job and the singleton again after each change', async () => {
  const { app, history, seeOneSite } = await start('--watch', 'app.mjs');
  await seeOneSite(1);
  for (const change of [1, 2]) {
    const changedAtMs = monotonicMs();
    appendFileSync(join(app, 'app.mjs'), `// change ${change}\n`);
    await history.next(/^frees importer/, changedAtMs);
    await history.next(/^holds importer/, changedAtMs);
    await seeOneSite(1);
  }
  expect(history.matching(/^(warns|throws)/)).toEqual([]);
  expect(violationsOf(history.entries)).toEqual(NO_VIOLATIONS);
});
