/** Listeners of a real node that throw or call methods of the cluster. */
import { expect, onTestFinished, test } from 'vitest';
import type { JoinClusterOptions } from '../cluster/options/join-cluster-options.ts';
import { LiveCluster } from './live-cluster.ts';

/** Detects a failure within a second. */
const tuning = { probeIntervalMs: 100, probeTimeoutMs: 50, gossipIntervalMs: 20, suspicionBeta: 1 };

async function join(options: JoinClusterOptions): Promise<LiveCluster> {
  const live = new LiveCluster({ bind: '127.0.0.1:0', tuning, ...options });
  onTestFinished(async () => live.cluster.leave());
  await live.cluster.join();
  return live;
}

test('a listener of member-failed may throw, call any method, leave and join again', async () => {
  const errors: string[] = [];
  const logger = { debug() {}, info() {}, warn() {}, error: (text: string) => errors.push(text) };
  const { cluster: a } = await join({ name: 'a', logger });
  const seeds = [a.self.address];
  const b = await join({ name: 'b', seeds });
  const { cluster: c } = await join({ name: 'c', seeds });
  const calls: unknown[] = [];
  const done = new Promise<void>((resolve) => {
    a.on('member-failed', () => {
      throw new Error('first');
    });
    a.on('member-failed', async () => Promise.reject(new Error('second')));
    a.on('member-failed', async ({ member }) => {
      a.once('state-changed', ({ key }) => calls.push(`listener: ${key}`));
      a.state.set('failed', member.name);
      a.setTags({ role: 'leader' });
      calls.push('set');
      await a.topic('failures').publish(member.name);
      for await (const answer of a.query('nobody', undefined, { timeoutMs: 100 })) {
        calls.push(answer);
      }
      await a.leave();
      await a.join();
      resolve();
    });
  });
  b.impairments.set({ cut: [a.self.address, c.self.address] });
  await done;
  expect(calls).toEqual(['set', 'listener: failed']);
  expect([a.phase, a.self.tags, a.state.get('failed')]).toEqual([
    'running',
    { role: 'leader' },
    'b',
  ]);
  expect(errors.join()).toMatch(/member-failed threw: Error: first[^]*Error: second/);
});
