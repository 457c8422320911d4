/** `idleMs`, nested calls that follow their parent, and how such calls count in the figures. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, test } from 'vitest';
import { lockCluster, worldCluster } from '../../../../test/support/world-cluster.ts';
import { createAbortController } from '../../../membership/api/node-handle.ts';
import type { ServiceMessage } from '../../kit/received-message.ts';

async function counting() {
  const all = await worldCluster(['g', 'p', 'a']);
  const { nodes, sleep, world } = all;
  async function* count({ payload: gapsMs }: ServiceMessage<number[]>) {
    for (const ms of gapsMs) yield await sleep('a', ms).then(() => ms);
  }
  nodes.a.services.serve('count', count, { concurrency: 4 });
  nodes.p.services.serve<[string, number[]]>('relay', ({ payload: [skill, gapsMs], signal }) =>
    nodes.p.services.stream(skill, gapsMs, { signal }),
  );
  await world.run(1000);
  const read = async (skill: string, payload: unknown, options = {}, readMs = 0) => {
    const items: unknown[] = [];
    const loop = async () => {
      for await (const item of nodes.g.services.stream(skill, payload, options))
        await sleep('g', items.push(item) && readMs);
    };
    const error = await world.until<Error | undefined>(loop().catch((thrown) => thrown));
    return { count: items.length, error: error?.message };
  };
  return { ...all, read, figures: () => nodes.a.services.report(undefined).served[0]! };
}

test('a stream lasts as long as it produces, also through a relay', async () => {
  const { read } = await counting();
  const gapsMs = [9000, 9000, 9000];
  expect(await read('count', gapsMs)).toEqual({ count: 3 });
  expect(await read('relay', ['count', [20_000, 20_000]], { idleMs: 25_000 })).toEqual({
    count: 2,
  });
  expect(await read('count', [15_000], { timeoutMs: 20_000 })).toEqual({ count: 1 });
});

test.for([
  [{}, 0, 'a sent no item for 10000 ms (`idleMs`)'],
  [{ idleMs: 2000 }, 5000, 'the loop asked for no item for 2000 ms (`idleMs`)'],
  [{ idleMs: 20_000, timeoutMs: 5000 }, 0, 'did not end within 5000 ms (`timeoutMs`)'],
] as const)('with %j, the error names the limit', async ([options, readMs, text]) => {
  const { read } = await counting();
  const { count, error } = await read('count', [10, 15_000], options, readMs);
  expect([count, error]).toEqual([1, expect.stringContaining(text)]);
});

test("a nested call doesn't spend its parent's time on a missing skill", async () => {
  const { read } = await counting();
  const { error } = await read('relay', ['misspelled'], { idleMs: 60_000 });
  expect(error).toContain('no member offers it');
});

test.for([
  ['a cut', 0, 'SEND_TIMEOUT'],
  ['a slow request', 1e6, 'SEND_TIMEOUT'],
  ['a slow reply', 0, 1e6],
] as const)('a nested call ends after %s that outlasts a deadline', async ([fault, size, end]) => {
  const { nodes, read, sleep, world } = await counting();
  nodes.a.services.serve('tool', () => sleep('a', 5000).then(() => new Uint8Array(1e6)));
  let result: unknown;
  nodes.p.services.serve('plan', async function* ({ signal }) {
    void nodes.p.services.send<Uint8Array>('tool', new Uint8Array(size), { signal }).then(
      ({ length }) => (result = length),
      ({ code }) => (result = code),
    );
    for (let i = 0; i < 100; i++) yield sleep('p', 300);
  });
  await world.run(1000);
  if (fault !== 'a cut') world.bandwidth(1e6, 'a');
  else {
    world.at(world.elapsedMs + 1000, () => world.partition([['a']]));
    world.at(world.elapsedMs + 3500, () => world.heal());
  }
  await read('plan', 0, { idleMs: 2000 });
  expect(result).toBe(end);
});

test("a reader that stalls isn't the instance's failure", async () => {
  const { figures, read } = await counting();
  const { error } = await read('count', Array(300).fill(50), { idleMs: 3000 }, 5000);
  expect([error, figures().failed ?? 0]).toEqual([expect.stringContaining('asked for no item'), 0]);
});

test('`idleMs` is checked, and only `stream` takes it', async () => {
  const { nodes, settle } = await counting();
  expect(() => nodes.g.services.stream('count', [], { idleMs: 0 })).toThrow('idleMs: expected 1');
  expect(await settle(nodes.g.services.send('count', [], { idleMs: 1 } as object))).toEqual([
    'BAD_OPTION',
  ]);
});

test('the figures count cancels, timeouts by a signal, and the oldest running call', async () => {
  const { figures, nodes, read, world } = await counting();
  for (const reason of [undefined, { name: 'TimeoutError' }]) {
    const stop = createAbortController();
    world.at(world.elapsedMs + 500, () => stop.abort(reason));
    expect((await read('count', [1000], { signal: stop.signal })).error).toContain('cancelled');
  }
  void nodes.g.services.stream('count', [9000]);
  await world.run(3000);
  expect(figures()).toMatchObject({ recent: 2, cancelled: 1, failed: 1, running: 1 });
  expect(Math.round(figures().oldestRunningMs! / 1000)).toBe(3);
});

test("a handler doesn't see the async context of a caller in its process", async () => {
  const { nodes, settle } = await counting();
  const tenant = new AsyncLocalStorage();
  nodes.g.services.serve('tenant', () => tenant.getStore() ?? 'none');
  nodes.g.receive('direct', () => tenant.getStore() ?? 'none');
  const calls = tenant.run('acme', () => [
    nodes.g.services.send('tenant'),
    nodes.g.send('g', 'direct'),
  ]);
  expect(await settle(...calls)).toEqual(['none', 'none']);
});

test('leavers can call each other while one waits for its singleton to stop', async () => {
  const { nodes, settle, sleep, world } = await lockCluster('voters', { leaveTimeoutMs: 20_000 });
  for (const [name, other] of [
    ['a', 'b'],
    ['b', 'a'],
  ] as const) {
    nodes[name].receive('inner', () => 'ok');
    nodes[name].receive('outer', async () => {
      await sleep(name, 1000);
      const result = await nodes[name].send(nodes[other].name, 'inner');
      return sleep(name, 2000).then(() => result);
    });
  }
  nodes.a.singleton('importer', { start: () => {}, stop: () => sleep('a', 2000) });
  await world.run(3000);
  const calls = [nodes.a, nodes.b].map(({ name }) => nodes.c.send(name, 'outer'));
  await world.run(100);
  for (const node of [nodes.a, nodes.b]) void node.leave();
  expect(await settle(...calls)).toEqual(['ok', 'ok']);
});
