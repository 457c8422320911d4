import { mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';
import { NO_VIOLATIONS, violationsOf } from './check-history.ts';
import { Machine } from './machine.ts';
import { extraLogins, nestDeploys } from './nest-deploys.ts';
import { buildNestProject, linesWithHearsay } from './nest-project.ts';
import { NEST_VERSIONS, unpackHearsay } from './nest-project.ts';

/** The 100 ms after which counts are shared, and the delays of a busy machine. */
const LOST_MS = 2000;
const SCRIPT = `
  import { NestFactory } from '@nestjs/core';
  import { ClusterJob, HearsayModule } from 'hearsay/nestjs';
  class Tasks { run() { console.log('runs'); void app.close(); } }
  ClusterJob('a', '* * * * * *')(Tasks.prototype, 'run', { value: Tasks.prototype.run });
  const root = { module: class App {}, imports: [HearsayModule.forRoot()], providers: [Tasks] };
  const app = await NestFactory.createApplicationContext(root);`;

function newMachine(): Machine {
  const machine = new Machine();
  onTestFinished(async () => machine.close());
  return machine;
}

test('at most 12 lines of the example name hearsay', () => {
  expect(linesWithHearsay().length).toBeLessThanOrEqual(12);
});

describe.each(NEST_VERSIONS)('NestJS %i', (version) => {
  let folder: string;
  beforeAll(async () => {
    ensureBuilt();
    folder = await buildNestProject(version);
  }, BUILD_MS_MAX);

  test('testing modules work, and their process ends', async () => {
    const spec = newMachine().start(['--test-reporter=tap', 'module.spec.js'], {}, folder);
    const result = { code: await spec.ended(), output: spec.lines.join('\n') };
    expect(result).toEqual({ code: 0, output: expect.stringMatching(/# pass 6\n/) });
  });

  test('a job needs only the core of NestJS', async () => {
    const machine = newMachine();
    const modules = join(machine.home, 'node_modules');
    await unpackHearsay(machine.home);
    mkdirSync(join(modules, '@nestjs'));
    for (const name of ['croner', 'lru-cache'])
      symlinkSync(resolve('node_modules', name), join(modules, name));
    for (const name of ['@nestjs/common', '@nestjs/core'])
      symlinkSync(join(folder, 'node_modules', name), join(modules, name));
    const script = machine.start(['--input-type=module', '-e', SCRIPT], {}, machine.home);
    expect(await script.ended()).toBe(0);
    expect(machine.history.matching(/^runs/)).not.toEqual([]);
  });

  test.each([
    ['warn once without the module', '', 'production', 1],
    ['are quiet with the module', 'HearsayModule.forRoot()', 'development', 0],
    ['are quiet in a test of their provider', '', 'test', 0],
  ])('decorators %s', async (_, imports, NODE_ENV, warnings) => {
    const text = SCRIPT.replace('HearsayModule.forRoot()', imports).replace(
      'run() {',
      `word = 'own hook'; onApplicationBootstrap() { console.log(this.word); } run() {`,
    );
    const env = { NODE_ENV, NODE_OPTIONS: '' }; // The history would take the output.
    const script = newMachine().start(['--input-type=module', '-e', text], env, folder);
    expect(await script.ended()).toBe(0);
    expect(script.lines).toContainEqual(expect.stringContaining('own hook'));
    expect(script.lines.filter((line) => /"a" of Tasks.*forRoot/.test(line))).toHaveLength(
      warnings,
    );
  });

  test('jobs and limits hold through a pause, kill -9 and a rolling deploy', async () => {
    const report = await nestDeploys(folder, 1);
    expect(violationsOf(report.entries)).toEqual(NO_VIOLATIONS);
    expect(extraLogins(report, LOST_MS)).toEqual([]);
    const statuses = report.logins.map(({ status }) => status).filter((status) => status !== 0);
    expect(new Set(statuses)).toEqual(new Set([201, 429]));
    expect(report.errors).toEqual([]);
  });
});
