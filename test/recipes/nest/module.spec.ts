/** Tests as the author of an application writes them. They run in the project of each version. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Global, Injectable, Module, Scope, type ModuleMetadata } from '@nestjs/common';
import { HealthCheckService, TerminusModule } from '@nestjs/terminus';
import { Test } from '@nestjs/testing';
import { WebSocketGateway, WebSocketServer } from '@nestjs/websockets';
import { Cluster, type Lease } from 'hearsay';
import { ClusterHealthIndicator, ClusterJob, ClusterSingleton } from 'hearsay/nestjs';
import { HearsayModule, type ScheduledRun } from 'hearsay/nestjs';
import { ClusterIoAdapter } from 'hearsay/nestjs/socket.io';
import type { Server } from 'socket.io';

const EVERY_SECOND = '* * * * * *';

async function start(context: TestContext, metadata: ModuleMetadata) {
  const builder = Test.createTestingModule({ imports: [HearsayModule.forRoot()], ...metadata });
  const app = (await builder.compile()).createNestApplication({ logger: false });
  await app.useWebSocketAdapter(new ClusterIoAdapter(app)).init();
  context.after(() => app.close());
  return app;
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await sleep(20);
}

void test('forRootAsync gets providers, and the health follows the node', async (context) => {
  @Module({ providers: [{ provide: 'role', useValue: 'web' }], exports: ['role'] })
  class Settings {}
  const hearsay = HearsayModule.forRootAsync({
    imports: [Settings],
    inject: ['role'],
    useFactory: async (role: string) => ({ tags: { role } }),
  });
  const app = await start(context, { imports: [hearsay, TerminusModule] });
  const check = () =>
    app.get(HealthCheckService).check([() => app.get(ClusterHealthIndicator).isHealthy()]);
  assert.equal(app.get(Cluster).self.tags.role, 'web');
  assert.equal((await check()).status, 'ok');
  await app.get(Cluster).leave();
  await assert.rejects(check, { status: 503 });
});

void test('work runs only between the hooks of the other providers', async (context) => {
  const steps = new Set<string>();
  @Injectable()
  class Tasks {
    constructor(private readonly cluster: Cluster) {}
    async onApplicationBootstrap() {
      steps.add(await sleep(200, 'connects'));
    }
    @ClusterJob('long', EVERY_SECOND)
    @ClusterSingleton('long')
    async work(run: ScheduledRun | Lease) {
      const kind = 'due' in run ? 'job' : 'singleton';
      steps.add(`${kind} starts`);
      await until(() => run.signal.aborted);
      steps.add(`${kind} ends`);
    }
    onModuleDestroy() {
      steps.add(`disconnects while ${this.cluster.phase}`);
    }
  }
  const app = await start(context, {
    providers: [Tasks, { provide: 'alias', useExisting: Tasks }],
  });
  await until(() => steps.size === 3);
  await app.close();
  const list = [...steps];
  assert.deepEqual([list[0], list[5]], ['connects', 'disconnects while running']);
  assert.equal(app.get(Cluster).phase, 'stopped');
});

void test('the last hooks have no locks, but still invalidate the cache', async (context) => {
  const seen: unknown[] = [];
  @Injectable()
  class Worker {
    constructor(private readonly cluster: Cluster) {}
    async onApplicationShutdown() {
      await sleep(100);
      seen.push(await this.cluster.lock('l', () => {}).catch(({ code }) => code));
      const deleted = this.cluster.cache('rows').delete('k');
      seen.push(await deleted.then(({ found }) => found).catch(({ code }) => code));
    }
  }
  @Global()
  @Module({ providers: [Worker] })
  class Queue {}
  const first = await start(context, { imports: [Queue, HearsayModule.forRoot()] });
  const rows = (await start(context, {})).get(Cluster).cache('rows');
  await until(() => first.get(Cluster).members.size === 2);
  await rows.set('k', 'old');
  await first.close();
  assert.deepEqual(seen, ['NOT_RUNNING', true]);
  assert.deepEqual([await rows.get('k'), first.get(Cluster).phase], [undefined, 'stopped']);
});

void test('a singleton moves when its application closes', async (context) => {
  class Importer {
    token = 0;
    @ClusterSingleton('importer')
    async run({ signal, token }: Lease) {
      this.token = token;
      await once(signal, 'abort');
    }
  }
  class Heir extends Importer {}
  const first = await start(context, { providers: [Heir] });
  await until(() => first.get(Heir).token > 0);
  const second = await start(context, { providers: [Heir] });
  assert.equal(second.get(Heir).token, 0);
  await first.close();
  await until(() => second.get(Heir).token > first.get(Heir).token);
});

void test('jobs that throw or hang are logged, and the shutdown goes on', async (context) => {
  const lines: string[] = [];
  const log = (text: string) => void lines.push(text);
  const logger = { debug() {}, info() {}, warn: log, error: log };
  class Tasks {
    runs = 0;
    @ClusterJob('faulty', EVERY_SECOND)
    async run() {
      if (++this.runs === 1) throw new Error('no disk');
      await once(new EventEmitter(), 'never');
    }
  }
  const imports = [HearsayModule.forRoot({ logger, leaveTimeoutMs: 100, cluster: 'faulty' })];
  const app = await start(context, { imports, providers: [Tasks] });
  await until(() => app.get(Tasks).runs > 1);
  await app.close();
  assert.match(lines.join(), /faulty.*no disk.*"faulty" has not finished/s);
});

void test('gateways with different paths stay apart', async (context) => {
  @WebSocketGateway()
  class Open {
    @WebSocketServer() readonly io!: Server;
  }
  @WebSocketGateway({ path: '/admin' })
  class Admin extends Open {}
  const a = await start(context, { providers: [Open, Admin] });
  const b = await start(context, { providers: [Admin, Open] });
  for (const gateway of [Open, Admin]) {
    b.get(gateway).io.on('who', (answer: (name: string) => void) => answer(gateway.name));
  }
  let answers: unknown[] = [];
  for (; answers.length === 0; await sleep(20))
    answers = await a.get(Admin).io.serverSideEmitWithAck('who');
  assert.deepEqual(answers, ['Admin']);
});

void test('wrong use stops the start, and leaves no node behind', async (context) => {
  class Tasks {
    @ClusterJob('report', '0 3 * * *')
    run() {}
  }
  class Second extends Tasks {}
  @Injectable({ scope: Scope.REQUEST })
  class Scoped extends Tasks {}
  const refuses = (metadata: ModuleMetadata, code: string, message: RegExp) =>
    assert.rejects(start(context, metadata), { code, message });
  await refuses({ providers: [Tasks, Second] }, 'HANDLER_TAKEN', /Tasks.*Second/);
  await refuses({ providers: [Scoped] }, 'BAD_OPTION', /scope/);
  const twice = [HearsayModule.forRoot(), HearsayModule.forRoot()];
  await refuses({ imports: twice }, 'BAD_OPTION', /more than once/);
  const unlisted = HearsayModule.forRoot({ name: 'a', bind: '127.0.0.1:0', seeds: [] });
  await refuses({ imports: [unlisted], providers: [Tasks] }, 'LOCKS_UNAVAILABLE', /report/);
});

export class WrongArgument {
  // @ts-expect-error A job gets a ScheduledRun.
  @ClusterJob('wrong', EVERY_SECOND)
  run(_due: Date) {}
}
