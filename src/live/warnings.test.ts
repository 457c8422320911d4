import { expect, onTestFinished, test, vi } from 'vitest';
import { joinCluster } from './join-cluster.ts';

async function nodeWithoutLogger() {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const cluster = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
  onTestFinished(async () => {
    emitWarning.mockRestore();
    await cluster.leave();
  });
  return { cluster, emitWarning };
}

test('without a logger, the process warns of wrong use and errors of listeners', async () => {
  const { cluster, emitWarning } = await nodeWithoutLogger();
  cluster.on('map-changed', () => Promise.reject(new Error('bug in map')));
  cluster.topic('t').on(() => Promise.reject(new Error('bug in topic')));
  void [...cluster.map.keys('a/*/b')];
  await cluster.topic('t').publish(1);
  await cluster.map.set('k', 1);
  await vi.waitFor(() =>
    expect(emitWarning.mock.calls).toEqual(
      ['only a wildcard at the end', 'bug in topic', 'bug in map'].map((text) => [
        expect.stringContaining(text),
        'HearsayWarning',
      ]),
    ),
  );
});

test('without a logger, the process warns once of each failing listener or notify', async () => {
  const { cluster, emitWarning } = await nodeWithoutLogger();
  cluster.topic<number>('t').on(({ value }) => Promise.reject(new Error(`bug in topic ${value}`)));
  cluster.receive('work', () => Promise.reject(new Error('bug in handler')));
  cluster.receive('sync', () => {});
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now');
  onTestFinished(() => clock.mockRestore());
  for (let i = 0; i < 3; i++) {
    clock.mockImplementation(() => now() + i * 20_000);
    await cluster.topic('t').publish(i);
    await cluster.send('a', 'sync');
    for (const name of ['typo', 'work']) cluster.notify('a', name);
    await cluster.send('a', 'sync');
  }
  // If a timer runs in between, the jumps of the clock look like pauses.
  const texts = emitWarning.mock.calls.map(([text]) => String(text));
  expect(texts.filter((text) => !text.includes('short of CPU'))).toEqual(
    ['bug in topic 0', '"typo"', 'bug in handler'].map((text) => expect.stringContaining(text)),
  );
});

test('without a logger, the process warns of an iterator that drops items', async () => {
  const { cluster, emitWarning } = await nodeWithoutLogger();
  cluster.map.watch('', { bufferMax: 1 });
  for (let i = 0; i < 4; i++) await cluster.map.set('k', i);
  await vi.waitFor(() =>
    expect(emitWarning.mock.calls).toEqual([
      [expect.stringContaining('an iterator is dropping'), 'HearsayWarning'],
    ]),
  );
});

test('an option of `tuning` at the top is pointed there', async () => {
  await expect(joinCluster({ name: 'a', probeIntervalMs: 1 } as never)).rejects.toMatchObject({
    code: 'BAD_OPTION',
    message: expect.stringContaining('tuning.probeIntervalMs'),
  });
});

test('a join with fake timers says why it may hang', async () => {
  vi.useFakeTimers();
  const joining = nodeWithoutLogger();
  vi.useRealTimers();
  const { emitWarning } = await joining;
  expect(emitWarning.mock.calls).toEqual([[expect.stringContaining('fake'), 'HearsayWarning']]);
});
