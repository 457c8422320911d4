import { EventEmitter, once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { withCode } from '../../test/support/with-code.ts';
import { SILENT } from '../core/logger.ts';
import { shareCluster } from './share-cluster.ts';
import { sharedNode } from './shared-node.ts';
import type { ClusterSetup } from './share-options.ts';

const warn = vi.fn<(text: string) => void>();
const OPTIONS = { cluster: `shared-${process.pid}`, oneMachine: true, logger: { ...SILENT, warn } };
const PATIENT = { timeout: 20_000 };
const share = async (setup: ClusterSetup = () => {}, key = 'app') =>
  shareCluster(key, OPTIONS, setup);

afterEach(async () => {
  await sharedNode(OPTIONS).node.cluster.leave();
  vi.unstubAllEnvs();
  warn.mockClear();
});

test('a new setup ends all that the last one has added, and nothing else', async () => {
  const heard: string[] = [];
  const setupOf =
    (code: string): ClusterSetup =>
    async (cluster) => {
      await nextTurn();
      cluster.receive('code', () => code);
      cluster.answer('code', () => code);
      cluster.services.offer('web', { port: 80, tags: { code } });
      cluster.on('map-changed', () => heard.push(`on ${code}`));
      cluster
        .topic('mail')
        .on(() => heard.push(`topic ${code}`), { signal: new AbortController().signal });
      void cluster.map
        .watch()
        .next()
        .then(({ done }) => done || heard.push(`watch ${code}`));
    };
  const [cluster] = await Promise.all([
    share(setupOf('old')),
    share((node) => node.topic('mail').on(() => heard.push('other key')), 'other'),
  ]);
  cluster.topic('mail').on(() => heard.push('outside'));
  // The first of the two adds its handlers after it was replaced.
  const [, same] = await Promise.all([share(setupOf('overtaken')), share(setupOf('new'))]);
  await cluster.map.set('key', 1);
  await cluster.topic('mail').publish(1);
  expect(same).toBe(cluster);
  expect(await cluster.send(cluster.name, 'code')).toBe('new');
  expect(cluster.services.list('web').map(({ tags }) => tags)).toEqual([{ code: 'new' }]);
  expect(heard.toSorted()).toEqual(['on new', 'other key', 'outside', 'topic new', 'watch new']);
});

test('the new singleton starts when the old one has stopped', async () => {
  const [steps, gate] = [[] as string[], new EventEmitter()];
  const stop = async () => once(gate, 'open').then(() => steps.push('stopped'));
  await share((node) => node.singleton('job', { start: () => steps.push('old'), stop }));
  await expect.poll(() => steps, PATIENT).toEqual(['old']);
  const work = { start: () => steps.push('new'), stop: () => {} };
  const cluster = await share((node) => node.singleton('job', work));
  await cluster.lock('other', () => gate.emit('open'));
  await expect.poll(() => steps, PATIENT).toEqual(['old', 'stopped', 'new']);
  expect(() => cluster.singleton('job', work)).toThrow(withCode('HANDLER_TAKEN'));
});

test('in production the first setup that succeeds stays', async () => {
  vi.stubEnv('NODE_ENV', 'production');
  const failed = share((node) => [node.receive('code', () => 0), node.topic('')]);
  await expect(failed).rejects.toThrow(withCode('BAD_TOPIC'));
  await share((node) => node.receive('code', () => 1));
  const cluster = await share((node) => node.receive('code', () => 2));
  expect(await cluster.send(cluster.name, 'code')).toBe(1);
});

test('leave() ends the setup, and the next call makes a new node', async () => {
  const steps: string[] = [];
  const cluster = await share((node, signal) => {
    node.on('closed', () => steps.push('closed'));
    signal.addEventListener('abort', () => steps.push('aborted'));
  });
  await cluster.leave();
  expect((await share()).name).not.toBe(cluster.name);
  expect(steps).toEqual(['closed', 'aborted']);
});

test('a node that joins again gets its setups back', async () => {
  const cluster = await share((node) => node.receive('code', () => 1));
  await cluster.leave();
  await cluster.join();
  expect(await cluster.send(cluster.name, 'code')).toBe(1);
});

test('takes a contract', async () => {
  const cluster = await shareCluster<{ messages: { size: (text: string) => number } }>(
    'app',
    OPTIONS,
    (node) => node.receive('size', ({ payload }) => payload.length),
  );
  expect((await cluster.send(cluster.name, 'size', 'four')) satisfies number).toBe(4);
});

test('refuses other options, other values and wrong arguments', async () => {
  await share();
  await expect(shareCluster('app', () => {})).rejects.toThrow(withCode('BAD_OPTION', 'cluster'));
  await expect(shareCluster('app', OPTIONS as never)).rejects.toThrow(
    withCode('BAD_OPTION', 'setup'),
  );
  await expect(shareCluster('app', { ...OPTIONS, cluster: 'other' }, () => {})).rejects.toThrow(
    withCode('BAD_OPTION', 'another value'),
  );
});
