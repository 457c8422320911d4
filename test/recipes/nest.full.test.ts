import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { expectSoon } from '../adapters/web-servers.ts';
import { writeSamples } from '../manual/sample-files.ts';
import { admitted, ON_LOOPBACK, textOf, urlOf } from '../manual/web-sample.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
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

/** Routes that use the throttler and the cache of the guide. */
const ROUTES = `
  import { CacheInterceptor } from '@nestjs/cache-manager';
  import { Controller, Get, UseGuards, UseInterceptors } from '@nestjs/common';
  import { ThrottlerGuard } from '@nestjs/throttler';
  @Controller() class Routes {
    @Get('cached') @UseInterceptors(CacheInterceptor) cached() { return process.pid; }
    @Get('limited') @UseGuards(ThrottlerGuard) limited() {}
  }`;

/** Adds the application of the guide, with these routes and with its job due each second. */
function addGuide(folder: string): void {
  writeSamples('docs/guide/nestjs.md', join(folder, 'guide'), (code) =>
    code
      .replace('0 3 * * *', '* * * * * *')
      .replace('@Module({\n', `${ROUTES} $& controllers: [Routes],`),
  );
  writeFileSync(join(folder, 'guide.ts'), "import './guide/main.js';");
  writeFileSync(join(folder, 'loopback.mjs'), ON_LOOPBACK);
}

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
    folder = await buildNestProject(version, addGuide);
  }, BUILD_MS_MAX);

  test('testing modules work, and their process ends', async () => {
    const spec = newMachine().start(['--test-reporter=tap', 'module.spec.js'], {}, folder);
    const result = { code: await spec.ended(), output: spec.lines.join('\n') };
    expect(result).toEqual({ code: 0, output: expect.stringMatching(/# pass 7\n/) });
  });

  test('two processes of the guide share jobs, limits and the cache', async () => {
    const machine = newMachine();
    const env = { NODE_OPTIONS: '--import ./loopback.mjs' };
    const apps = [0, 1].map(() => machine.start(['guide.js'], env, folder));
    const urls = await Promise.all(apps.map(urlOf));
    const reports = () =>
      apps.flatMap(({ lines }) => lines.filter((it) => it.startsWith('report')));
    const earlier = reports().length;
    await expectSoon(() => reports().length).toBeGreaterThan(earlier + 2);
    expect(
      await admitted(
        urls.map((url) => `${url}/limited`),
        10,
      ),
    ).toBe(5);
    const cached = async () => Promise.all(urls.map(async (url) => textOf(`${url}/cached`)));
    await expectSoon(async () => new Set(await cached()).size).toBe(1);
    expect(await textOf(`${urls[0]}/health`)).toContain('"status":"up"');
    const importers = apps.filter(({ lines }) => lines.includes('importing'));
    expect(importers).toHaveLength(1);
    await importers[0]!.kill('SIGTERM');
    await apps.find((app) => app !== importers[0])!.line(/^importing$/);
    expect(reports()).toEqual([...new Set(reports())]);
  });

  test('a job needs only the core of NestJS', async () => {
    const machine = newMachine();
    const modules = join(machine.home, 'node_modules');
    await unpackHearsay(machine.home);
    mkdirSync(join(modules, '@nestjs'));
    symlinkSync(resolve('node_modules/croner'), join(modules, 'croner'));
    for (const name of ['@nestjs/common', '@nestjs/core'])
      symlinkSync(join(folder, 'node_modules', name), join(modules, name));
    const script = machine.start(['--input-type=module', '-e', SCRIPT], {}, machine.home);
    expect(await script.ended()).toBe(0);
    expect(machine.history.matching(/^runs/)).not.toEqual([]);
  });

  test.each([
    ['fail the start without the module', '', 'production', 1],
    ['are quiet with the module', 'HearsayModule.forRoot()', 'development', 0],
    ['are quiet in a test of their provider', '', 'test', 0],
  ])('decorators %s', async (_, imports, NODE_ENV, code) => {
    const text = SCRIPT.replace('HearsayModule.forRoot()', imports).replace(
      'run() {',
      `word = 'own hook'; onApplicationBootstrap() { console.log(this.word); } run() {`,
    );
    const env = { NODE_ENV, NODE_OPTIONS: '' }; // The history would take the output.
    const script = newMachine().start(['--input-type=module', '-e', text], env, folder);
    expect(await script.ended()).toBe(code);
    expect(script.lines).toContainEqual(
      expect.stringMatching(code === 0 ? /own hook/ : /"a" of Tasks.*forRoot/),
    );
  });

  // The tests above cover what differs between the versions.
  if (version !== NEST_VERSIONS.at(-1)) return;

  test('jobs and limits hold through a pause, kill -9 and a rolling deploy', async () => {
    const report = await nestDeploys(folder, 1);
    expect(violationsOf(report.entries)).toEqual(NO_VIOLATIONS);
    expect(extraLogins(report, LOST_MS)).toEqual([]);
    const statuses = report.logins.map(({ status }) => status).filter((status) => status !== 0);
    expect(new Set(statuses)).toEqual(new Set([201, 429]));
    expect(report.errors).toEqual([]);
  });
});
