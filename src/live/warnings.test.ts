import { expect, onTestFinished, test, vi } from 'vitest';
import { joinCluster } from './join-cluster.ts';

test('without a logger, the process warns of wrong use and errors of listeners', async () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const cluster = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
  onTestFinished(async () => {
    emitWarning.mockRestore();
    await cluster.leave();
  });
  cluster.on('map-changed', () => Promise.reject(new Error('bug in map')));
  cluster.topic('t').on(() => Promise.reject(new Error('bug in topic')));
  await cluster.topic('t').publish(1, { kye: 'k' } as never);
  await cluster.map.set('k', 1);
  await vi.waitFor(() =>
    expect(emitWarning.mock.calls).toEqual(
      ['kye', 'bug in topic', 'bug in map'].map((text) => [
        expect.stringContaining(text),
        'HearsayWarning',
      ]),
    ),
  );
});

test('an option of `tuning` at the top is pointed there', async () => {
  await expect(joinCluster({ name: 'a', probeIntervalMs: 1 } as never)).rejects.toMatchObject({
    code: 'BAD_OPTION',
    message: expect.stringContaining('tuning.probeIntervalMs'),
  });
});
