import { expect, test } from 'vitest';
import { SimulatedWorld } from '../../../test/support/simulated-world.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { SILENT } from '../../core/logger.ts';
import type { ProcessList } from '../../features/locks/contract/process-list.ts';
import { memoryReferee } from '../../sim/testing/memory-referee.ts';
import { Instances } from '../instances.ts';
import type { ClusterOptions } from '../options/join-cluster-options.ts';
import type { NodeSeedsRequest, SeedsFunction, SeedsRequest } from '../options/seeds-function.ts';

const [A, B, DEAD] = ['10.0.0.1:7946', '10.0.0.2:7946', '10.0.0.9:7946'];
const never = async (): Promise<never> => new Promise(() => {});

function setUp() {
  const world = new SimulatedWorld();
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  const node = (address: string, seeds: unknown, more: Partial<ClusterOptions> = {}): Instances => {
    const options = { name: address, seeds: [], tags: {}, joinTimeoutMs: 10_000, retry: false };
    const seedsFunction = seeds as SeedsFunction;
    const platform = world.platform(address, address);
    return new Instances(platform, { ...options, logger, seedsFunction, ...more });
  };
  const join = async (...args: Parameters<typeof node>): Promise<Instances> => {
    const joining = node(...args);
    await world.until(joining.join({}));
    return joining;
  };
  return { world, warnings, node, join };
}

/** A source whose entries expire. */
function registry(entries: Map<string, string>, before = async (): Promise<void> => {}) {
  const seeds = async ({ id, address }: SeedsRequest): Promise<string[]> => {
    await before();
    return [...entries.set(id, address).values()];
  };
  const remove = ({ id }: SeedsRequest): boolean => entries.delete(id);
  return Object.assign(seeds, { expiryMs: 30_000, remove });
}

const listOf = (node: Instances): ProcessList => node.processes as ProcessList;

test('the first node starts a cluster at once, and the next joins it by name', async () => {
  const { world, warnings, join } = setUp();
  const requests: SeedsRequest[] = [];
  await join(A, (request: SeedsRequest) => (requests.push(request), []), { cluster: 'shop' });
  expect(world.sim.elapsedMs).toBeLessThan(100);
  expect(requests).toMatchObject([{ cluster: 'shop', address: A, signal: { aborted: false } }]);
  world.names.set('a.internal', A);
  const b = await join(B, async () => ['a.internal']);
  expect(b.last!.liveAddresses()).toEqual([A]);
  expect(b.processes).toHaveProperty('refusal');
  expect(warnings).toEqual([]);
});

test('nodes merge when a later result shows them, and calls end with leave', async () => {
  const { world, join } = setUp();
  let [listed, calls] = [[] as string[], 0];
  const a = await join(A, () => (calls++, listed));
  await join(B, () => []);
  listed = [B];
  await world.run(2000);
  expect(a.last!.liveAddresses()).toEqual([B]);
  await world.run(120_000);
  await world.until(a.leave());
  await world.run(60_000);
  expect(calls).toBe(9); // After 0, 1, 3, 7, 15, 31, 61, 91 and 121 s.
});

test('a listed address is tried until a node answers there', async () => {
  const { world, join } = setUp();
  const a = await join(A, registry(new Map([['b', B]])));
  await world.run(20_000);
  await join(B, () => []);
  await world.run(4500); // Hellos to a silent address are 4 s apart.
  expect(a.last!.liveAddresses()).toEqual([B]);
});

test('a plain function whose seeds do not answer fails like a list', async () => {
  await expect(setUp().join(A, () => [DEAD])).rejects.toThrow(withCode('JOIN_TIMEOUT', DEAD));
});

test.each([
  ['undefined', () => undefined],
  ['"10.0.0.2"', () => '10.0.0.2'],
  ['a list containing an object', () => [{ address: B }]],
  ['a list containing "a b:c"', () => ['a b:c']],
  ['a list containing "file:seeds"', () => ['file:seeds']],
  ['more than', () => Array.from({ length: 10_001 }, () => B)],
  ['did not return', Object.assign(() => [B], { expiryMs: 30_000 })],
])('garbage ends the join at once, even with retry: %s', async (word, seeds) => {
  const { world, join } = setUp();
  await expect(join(A, seeds, { retry: true })).rejects.toThrow(withCode('SEEDS_FAILED', word));
  expect(world.sim.elapsedMs).toBeLessThan(100);
});

test.each([
  ['failed (no postgres://[hidden]@db)', async () => Promise.reject('no postgres://a:b@db')],
  ['failed (ECONNREFUSED)', async () => Promise.reject({ message: '', code: 'ECONNREFUSED' })],
  ['within 10 s', never],
  ['typo.internal', () => ['typo.internal']],
])('a node does not start alone without a result: %s', async (word, seeds) => {
  const joined = setUp().join(A, seeds, { startAloneAfterMs: 1000 });
  await expect(joined).rejects.toThrow(withCode('SEEDS_FAILED', word));
});

test('with retry, a join waits for the source, and aborts calls that hang', async () => {
  const { world, warnings, node } = setUp();
  const signals: SeedsRequest['signal'][] = [];
  const seeds = async ({ signal }: SeedsRequest) => (signals.push(signal) > 3 ? [] : never());
  await world.until(node(A, seeds, { retry: true }).join({}));
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, true, false]);
  expect(warnings.length).toBeGreaterThan(0);
});

test('an outage empties the list, later ends the entry, and warns once a minute', async () => {
  const { world, warnings, join } = setUp();
  let isDown = false;
  const seeds = registry(new Map(), async () => (isDown ? never() : undefined));
  const [a] = [await join(A, seeds), await join(B, seeds)];
  await world.run(2100);
  const list = listOf(a);
  expect([list.addresses(), list.settleMs, list.problem]).toEqual([[A, B], 12_000, undefined]);
  isDown = true;
  await world.run(20_000);
  expect([list.addresses(), list.mayVote]).toEqual([[], true]);
  await world.run(6000);
  expect([list.listedForMs(), list.mayVote]).toEqual([0, false]);
  expect(list.problem).toContain('did not answer');
  await world.run(80_000);
  expect(warnings).toHaveLength(2 * 2);
  expect(a.last!.liveAddresses()).toEqual([B]);
  isDown = false;
  await world.run(21_000);
  expect([list.addresses(), list.mayVote]).toEqual([[A, B], true]);
});

test('a slow renewal counts from its request', async () => {
  const { world, join } = setUp();
  const list = listOf(
    await join(
      A,
      registry(new Map(), async () => delay(world, 4000)),
    ),
  );
  expect(list.listedForMs()).toBeGreaterThan(20_000);
  expect(list.listedForMs()).toBeLessThanOrEqual(25_100 - 4000);
});

test('a source that takes 6 s keeps the node listed, and the warning names a pool', async () => {
  const { world, warnings, join } = setUp();
  let delayMs = 0;
  const seeds = registry(new Map(), async () => delay(world, delayMs));
  const list = listOf(await join(A, seeds));
  delayMs = 6000;
  const lengths = new Set<number>();
  for (let i = 0; i < 50; i++) {
    await world.run(1000);
    expect(list.listedForMs()).toBeGreaterThan(10_000);
    if (i > 20) lengths.add(list.addresses().length);
  }
  expect(lengths).toContain(1);
  expect(warnings).toEqual([expect.stringMatching(/took 6 s.*busy pool/)]);
});

test('another entry of the own address is a second process only while it is renewed', async () => {
  const { world, warnings, join } = setUp();
  let [own, other, isRenewed] = [0, 0, false];
  const seeds = ({ id }: SeedsRequest): string[] => {
    const listEntries = [
      { id: 'other', address: A, version: `${isRenewed ? ++other : other}` },
      { id, address: A, version: `${++own}` },
    ];
    return Object.assign([A], { listEntries });
  };
  const list = listOf(await join(A, Object.assign(seeds, { expiryMs: 30_000 })));
  await world.run(20_000);
  expect([list.runningAt!(A), warnings]).toEqual([1, []]);
  isRenewed = true;
  await world.run(2000);
  expect([list.runningAt!(A), warnings]).toEqual([2, [expect.stringContaining('`advertise`')]]);
  isRenewed = false;
  await world.run(10_000);
  expect([list.runningAt!(A), list.problem]).toEqual([1, undefined]);
});

test('a second process at the own address prevents a founding', async () => {
  const { join } = setUp();
  const list = listOf(await join(A, registry(new Map([['other', A]]))));
  expect([list.addresses(), list.mayVote]).toEqual([[], true]);
  expect(list.problem).toContain('second process');
});

test('a list is refereed while its last answer says so, also with an equal address', async () => {
  const { world, join } = setUp();
  let answer = (): string[] => [A];
  const seeds = Object.assign(() => answer(), { expiryMs: 30_000 });
  const list = listOf(await join(A, seeds));
  const after = async (next: typeof answer, ms = 2100): Promise<boolean | undefined> => {
    answer = next;
    await world.run(ms);
    return list.isRefereed;
  };
  const refereed = (): string[] => Object.assign([A, A], { isRefereed: true });
  expect(list.isRefereed).toBe(undefined);
  expect(await after(refereed)).toBe(true);
  expect(await after(() => [A])).toBe(false);
  expect(await after(refereed)).toBe(true);
  expect(await after(() => expect.unreachable(), 5100)).toBe(undefined);
});

test('the function learns the referee, and each of its warnings is logged once', async () => {
  const { world, warnings, join } = setUp();
  const referee = memoryReferee();
  const referees: unknown[] = [];
  const seeds = (request: NodeSeedsRequest): string[] => {
    referees.push(request.referee);
    return Object.assign([A], { warnings: referees.length < 3 ? ['a'] : ['a', 'b'] });
  };
  await join(A, seeds, { referee });
  await world.run(20_000);
  expect(new Set(referees)).toEqual(new Set([referee]));
  expect(warnings).toEqual(['a', 'b']);
});

test('a node with a new address is unlisted until its new entry replaces the old one', async () => {
  const { world, join } = setUp();
  const entries = new Map<string, string>();
  let isDown = false;
  const seeds = registry(entries, async () => (isDown ? Promise.reject('down') : undefined));
  const list = listOf(await join(A, seeds));
  isDown = true;
  world.sim.apply({ type: 'move', node: `${A}, life 1`, address: B });
  await world.run(5000);
  expect([list.listedForMs(), ...entries.values()]).toEqual([0, A]);
  isDown = false;
  await world.run(2100);
  expect([list.mayVote, ...entries.values()]).toEqual([true, B]);
});

test('a declared list needs all its names, and only listed nodes vote', async () => {
  const { world, join } = setUp();
  let listed: string[] = [];
  const list = listOf(await join(A, () => listed, { seedsStaleMs: 10_000 }));
  expect([list.settleMs, list.mayVote, list.listedForMs()]).toEqual([17_000, false, Infinity]);
  listed = [A, B];
  await world.run(2100);
  expect([list.addresses(), list.mayVote]).toEqual([[A, B], true]);
  listed = [A, 'b.internal'];
  await world.run(6000);
  expect(list.addresses()).toEqual([]);
});

test('leave removes the entry after the call in progress, and waits at most 2 s', async () => {
  const { world, warnings, join } = setUp();
  const entries = new Map<string, string>();
  const a = await join(
    A,
    registry(entries, async () => delay(world, 1500)),
  );
  await world.run(600);
  await world.until(a.leave());
  await world.run(5000);
  expect([entries.size, warnings]).toEqual([0, []]);
  const b = await join(B, Object.assign(registry(entries), { remove: never }));
  await world.until(b.leave(), 2200);
  expect(warnings).toEqual([expect.stringContaining(B)]);
});

async function delay(world: SimulatedWorld, ms: number): Promise<void> {
  return new Promise((resolve) => world.sim.at(world.sim.elapsedMs + ms, () => resolve()));
}
