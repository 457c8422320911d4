/** What locks need from Node.js: its asynchronous context, its clock, and real streams. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { joinForTest } from '../../test/live/join-for-test.ts';
import { withCode } from '../../test/support/with-code.ts';
import { SILENT } from '../core/logger.ts';

const join = async (cluster: string = randomUUID()) => joinForTest({ cluster, oneMachine: true });

test('a lock inside itself is refused, also through another lock', async () => {
  const node = await join();
  const nested = node.lock('x', () =>
    node.lock('y', async () => {
      await setTimeout(1);
      return node.lock('x', () => {});
    }),
  );
  const beside = node.lock('x', () => 'waited');
  await expect(nested).rejects.toThrow(withCode('LOCK_NESTED', '"x"'));
  expect(await beside).toBe('waited');
});

test('singletons and checks see the store of their caller, but not its lock', async () => {
  const node = await join();
  const tenant = new AsyncLocalStorage<string>();
  onTestFinished(() => tenant.disable());
  const seen: string[] = [];
  const locks: Promise<unknown>[] = [];
  const see = (what: string) => (): void => {
    seen.push(`${what} ${tenant.getStore()}`);
    locks.push(node.lock('x', () => 'granted').catch(({ code }) => code));
  };
  await tenant.run('ada', () =>
    node.lock('x', async () => {
      const singleton = node.singleton('s', { start: see('start'), stop: see('stop') });
      const offer = node.services.offer('web', { port: 80, check: see('check'), intervalMs: 100 });
      await vi.waitUntil(() => singleton.isRunning && seen.length >= 3, 5000);
      offer.withdraw();
      await tenant.run('bob', () => singleton.stop());
    }),
  );
  expect(new Set(seen)).toEqual(new Set(['start ada', 'check ada', 'stop ada']));
  expect(new Set(await Promise.all(locks))).toEqual(new Set(['granted']));
});

test('a build of Next.js skips the function of a lock, and other builds refuse it', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => (warn.mockRestore(), void vi.unstubAllEnvs()));
  const migrate = vi.fn<() => string>(() => 'ran');
  vi.stubEnv('NEXT_PHASE', 'phase-production-build');
  const build = await join();
  for (let i = 0; i < 2; i++) expect(await build.lock('migrations', migrate)).toBeUndefined();
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"migrations"'), 'HearsayWarning']]);
  expect(await build.locks()).toEqual([]);
  vi.stubEnv('NEXT_PHASE', '');
  vi.stubEnv('HEARSAY_BUILD', '1');
  const refused = (await join()).lock('migrations', migrate);
  await expect(refused).rejects.toThrow(withCode('LOCKS_UNAVAILABLE'));
  expect(migrate).not.toHaveBeenCalled();
});

test('a lock that `hearsay lock` holds around this process gives a warning', async () => {
  vi.stubEnv('HEARSAY_LOCK', 'migrations');
  onTestFinished(() => void vi.unstubAllEnvs());
  const logger = { ...SILENT, warn: vi.fn<() => void>() };
  const node = await joinForTest({ cluster: randomUUID(), oneMachine: true, logger });
  for (const name of ['other', 'migrations']) await node.lock(name, () => {});
  expect(logger.warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('"migrations"'));
});

test('a copy of a lease has its signal', async () => {
  const node = await join();
  const copy = await node.lock('x', (lease) => ({ ...lease }));
  expect(copy).toMatchObject({ signal: { aborted: false }, remainingMs: expect.any(Number) });
});

test('work that a function has left behind may take its lock again', async () => {
  const node = await join();
  const { later } = await node.lock('x', () => ({
    later: setTimeout(20).then(() => node.lock('x', () => 'again')),
  }));
  expect(await node.lock('y', () => later)).toBe('again');
});

test('a job that is due right after the join runs', async () => {
  const node = await join();
  expect(await node.runOnce('first', { due: new Date() }, () => {})).toBe('ran');
});

test('code from Redlock, which takes the lease for a signal, notices an abort', async () => {
  const node = await join();
  const controller = new AbortController();
  await node.lock('x', { signal: controller.signal }, (lease) => {
    expect(lease).toHaveProperty('aborted', false);
    controller.abort();
    expect(lease).toHaveProperty('aborted', true);
    expect(lease).toHaveProperty('error.code', 'ABORTED');
  });
});
