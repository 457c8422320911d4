/** What `runOnce` does whoever decides: named voters, the leader of the voters, or a referee's. */
import { describe, expect, test, vi } from 'vitest';
import { lockCluster } from '../../../test/support/world-cluster.ts';

describe.each(['named voters', 'voters', 'referee'] as const)('with %s', (decider) => {
  async function four() {
    const all = await lockCluster(decider === 'referee' ? decider : 'voters', {}, [
      'a',
      'b',
      'c',
      'd',
    ]);
    const run = vi.fn<() => unknown>();
    const due = Math.floor(all.nodes.a.wallMs);
    const voters = decider === 'named voters' ? ['a', 'b', 'c'] : undefined;
    const call = (name: keyof typeof all.nodes, changes = {}) =>
      all.nodes[name].runOnce('job', { due, voters, ...changes }, run);
    return { ...all, run, due, call };
  }

  test('one of all calls runs, and no later one', async () => {
    const { call, run, settle, warnings, world } = await four();
    const results = await settle(call('a'), call('a'), call('b'), call('c'), call('d'));
    expect(results.filter((result) => result !== 'elsewhere')).toEqual(['ran']);
    await world.run(60_000);
    expect(await settle(call('a'), call('b'), call('c'))).toEqual(Array(3).fill('elsewhere'));
    expect([run.mock.calls.length, warnings]).toEqual([1, []]);
  });

  test('a job waits until it is due, and voters need not call', async () => {
    const { call, due, nodes, settle } = await four();
    expect(await settle(call('d', { due: new Date(due + 60_000) }))).toEqual(['ran']);
    expect(nodes.d.wallMs).toBeGreaterThanOrEqual(due + 60_000);
  });

  test('a job that throws rejects, and does not run again', async () => {
    const { call, run, settle } = await four();
    run.mockRejectedValue(new Error('out of ink'));
    expect(await settle(call('a'))).toEqual([new Error('out of ink')]);
    expect(await settle(call('b'))).toEqual(['elsewhere']);
  });

  test('a key that returns with a later `due` does not run, and a warning says why', async () => {
    const { call, due, settle, warnings, world } = await four();
    await settle(call('a'));
    await world.run(60_000);
    expect(await settle(call('b', { due: due + 60_000 }))).toEqual(['elsewhere']);
    expect(warnings).toEqual([expect.stringMatching(/"job".*a unique key/)]);
  });

  test('a call that is cut off ends at its timeout, with a warning', async () => {
    const { call, nodes, warnings, world } = await four();
    nodes.a.singleton('leads', () => new Promise(() => {}));
    await world.run(1000);
    world.partition([['d']]);
    const calledMs = world.elapsedMs;
    const ended = call('d', { timeoutMs: 1000 }).then((result) => [
      result,
      world.elapsedMs - calledMs,
    ]);
    expect(await world.until(ended)).toEqual(['no-majority', expect.closeTo(1000)]);
    expect(warnings).toContainEqual(expect.stringContaining('job "job" was skipped on this node'));
  });

  test('a leaving node leaves its waiting job to the others', async () => {
    const { call, due, nodes, settle } = await four();
    const calls = [call('a', { due: due + 100 }), call('d', { due: due + 100 })];
    void nodes.a.leave();
    expect(await settle(...calls)).toEqual(['no-majority', 'ran']);
  });

  test.each([
    { due: undefined },
    { due: 'today' },
    { due: new Date(NaN) },
    { due: 2 ** 50 },
    { timeoutMs: 0 },
  ])('%o is refused', async (changes) => {
    const { call, settle } = await four();
    expect(await settle(call('a', changes))).toEqual(['BAD_OPTION']);
  });
});
