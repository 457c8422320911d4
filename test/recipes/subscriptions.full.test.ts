/** Compiles the recipes for tRPC and GraphQL as the manual prints them, and runs two servers. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { addHearsay, installProject } from '../support/installed-project.ts';
import { Machine } from './machine.ts';

const folder = resolve('.cache/recipes/subscriptions');
const RECIPES = ['tRPC', 'GraphQL'];

beforeAll(async () => {
  await installProject('test/recipes/subscriptions', folder);
  addHearsay(folder);
  const page = readFileSync('docs/guide/topics.md', 'utf8');
  for (const name of RECIPES) {
    const [, code] = page.split(`### ${name}\n`)[1]!.split(/```\w*\n/);
    writeFileSync(join(folder, `${name}.ts`), code!);
  }
  const checks = '--strict --declaration --skipLibCheck --module nodenext --types node';
  const flags = ['--ignoreConfig', ...checks.split(' ')];
  const tsc = ['node_modules/typescript/bin/tsc', ...flags, ...RECIPES.map((name) => `${name}.ts`)];
  const { status, stdout } = spawnSync(process.execPath, tsc, { cwd: folder, encoding: 'utf8' });
  if (status !== 0) throw new Error(stdout);
}, BUILD_MS_MAX);

test.each(RECIPES)('%s: a client gets events and losses until it leaves', async (name) => {
  const machine = new Machine();
  onTestFinished(async () => machine.close());
  // Without the recorder of the machine, which would take the output.
  const start = () => machine.start(['server.mjs', name], { NODE_OPTIONS: '' }, folder);
  const server = start();
  const run = (command: string, result: RegExp, on = server) => {
    on.child.stdin.write(`${command}\n`);
    return server.line(result, server.lines.length);
  };
  await run('subscribe', /^subscribed/);
  await run('publish remote', /^got remote/, start());
  await run('publish a b c d e f', /^got f/);
  await run('unsubscribe', /^ended/);
  await run('subscribe', /^subscribed/);
  await run('cut', /^ended/);
  const got = server.lines.filter((line) => line.startsWith('got ')).map((line) => line.slice(4));
  expect(got).toEqual(['remote', 'a', 'missed', 'e', 'f']);
});
