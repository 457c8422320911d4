import { Module, type ModuleMetadata, type Type } from '@nestjs/common';
import { LazyModuleLoader, NestFactory } from '@nestjs/core';
import { expect, onTestFinished, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import type { Lease } from '../../features/locks/api/lock-queue.ts';
import { ClusterJob, ClusterSingleton } from './decorators.ts';
import { HearsayModule } from './module.ts';

const PATIENT = { timeout: 30_000 };

function moduleOf(metadata: ModuleMetadata): Type {
  // oxlint-disable-next-line typescript/no-extraneous-class -- NestJS knows a module by its class.
  class Empty {}
  Module(metadata)(Empty);
  return Empty;
}

/** A module with a job and a singleton, which count their runs. */
function workers(name: string) {
  const runs = { job: 0, singleton: 0, stopped: 0 };
  class Tasks {
    readonly #runs = runs;
    job(): void {
      this.#runs.job++;
    }
    async singleton({ signal }: Lease): Promise<void> {
      this.#runs.singleton++;
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      this.#runs.stopped++;
    }
  }
  const methods = Object.getOwnPropertyDescriptors(Tasks.prototype);
  ClusterJob(name, '* * * * * *')(Tasks.prototype, 'job', methods.job);
  ClusterSingleton(name)(Tasks.prototype, 'singleton', methods.singleton);
  return { runs, module: moduleOf({ providers: [Tasks] }) };
}

async function start(...imports: Type[]) {
  const root = moduleOf({ imports: [HearsayModule.forRoot({ oneMachine: true }), ...imports] });
  const app = await NestFactory.createApplicationContext(root, { logger: false });
  onTestFinished(async () => app.close());
  return { app, load: async (module: Type) => app.get(LazyModuleLoader).load(() => module) };
}

test('the work of lazy modules and their imports starts once, and ends with the app', async () => {
  const all = [workers('eager'), workers('lazy'), workers('imported')] as const;
  const [eager, lazy, imported] = all;
  const { app, load } = await start(eager.module);
  await Promise.all([load(lazy.module), load(moduleOf({ imports: [imported.module] }))]);
  await load(lazy.module);
  const haveRun = () => all.map(({ runs }) => runs.job > 0 && runs.singleton > 0);
  await expect.poll(haveRun, PATIENT).toEqual([true, true, true]);
  await app.close();
  for (const { runs } of all) expect(runs).toMatchObject({ singleton: 1, stopped: 1 });
});

test('a load fails if its work cannot run, and other loads still succeed', async () => {
  const { load } = await start(workers('taken').module);
  await expect(load(workers('taken').module)).rejects.toThrow(withCode('HANDLER_TAKEN'));
  const { module, runs } = workers('free');
  await load(module);
  await expect.poll(() => runs.singleton, PATIENT).toBe(1);
});

test('a decorator refuses surplus arguments', () => {
  const decorate = () => Reflect.apply(ClusterSingleton, null, ['name', { leaseMs: 1000 }]);
  expect(decorate).toThrow(withCode('BAD_OPTION', 'too many arguments'));
});
