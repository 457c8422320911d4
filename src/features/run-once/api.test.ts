/** Jobs with named voters. `deciders.test.ts` has what they share with other jobs. */
import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { voters, four } from '../../../test/support/run-once-voters.ts';

test('a minority runs nothing, says why, and uses up no vote', async () => {
  const { call, settle, world } = await four();
  world.partition([['a']]);
  expect(await settle(call('a'))).toEqual(['no-majority']);
  expect(JSON.stringify(world.log)).toContain(
    'a is eligible to vote, b has not replied yet, c has not replied yet',
  );
  world.heal();
  world.crash('c');
  expect(await settle(call('b'))).toEqual(['ran']);
});

test('a split vote ends with one run', async () => {
  const { call, settle, world } = await four(
    {},
    { network: { latency: { type: 'constant', ms: 150 } } },
  );
  world.crash('c');
  expect(new Set(await settle(call('a'), call('b')))).toEqual(new Set(['ran', 'elsewhere']));
});

test.each([1, 2, 3, 4].flatMap((seed) => ['a', 'b'].map((name) => ({ name, seed }))))(
  'a split vote ends with one run, if the deciding reply does not reach $name (seed $seed)',
  async ({ name, seed }) => {
    const network = { latency: { type: 'constant', ms: 150 } };
    const { call, settle, world } = await four({}, { network, seed });
    await settle(call('a', {}, 'first'), call('b', {}, 'first'));
    const calls = [call('a'), call('b')];
    await world.run(440); // Both have their own vote, and have asked c.
    world.apply({ type: 'one-way-cut', from: ['c'], to: [name] });
    await world.run(300);
    world.crash('c');
    // A loser that has missed the reply learns of the winner only if its ticket makes it concede.
    const lost = name === 'a' ? 'elsewhere' : expect.toBeOneOf(['elsewhere', 'no-majority']);
    expect(await settle(...calls)).toEqual(['ran', lost]);
  },
);

test.each([
  ['was cut off', { type: 'partition', groups: [['c']] }],
  ['has a clock that is running behind', { type: 'wall-jump', node: 'c', byMs: -8000 }],
] as const)('a choice outlasts one of its voters, if the third one %s', async (_, fault) => {
  const { call, settle, world } = await four();
  world.apply(fault);
  expect(await settle(call('a'))).toEqual(['ran']);
  await world.run(500);
  world.heal();
  await world.run(10_000);
  world.crash('b');
  expect(await settle(call('d'))).toEqual(['elsewhere']);
});

test('a call stops asking a silent voter, and does not delay leave()', async () => {
  const { call, nodes, settle, world } = await four();
  const decidedJobs = (name: 'a' | 'b') =>
    nodes[name].counters().resources.find(({ what }) => what === 'decided jobs')?.count;
  world.apply({ type: 'wall-jump', node: 'c', byMs: -3_600_000 });
  await settle(call('a'), call('b', {}, 'other'));
  expect([decidedJobs('a'), decidedJobs('b')]).toEqual([1, 1]);
  await world.until(nodes.b.leave(), 1000);
  await world.run(30_000);
  expect(decidedJobs('a')).toBe(0);
});

test('a call with the last turn runs within a short timeout', async () => {
  const { call, settle } = await four({}, { network: { latency: { type: 'constant', ms: 1 } } });
  expect(await settle(call('d', { timeoutMs: 40 }))).toEqual(['ran']);
});

test('voters with a data directory remember their votes', async () => {
  const { call, settle, world } = await four({ dataDir: '/data' });
  await settle(call('a'));
  for (const name of voters) world.restart(name);
  await world.run(20_000);
  expect(await settle(call('a'))).toEqual(['elsewhere']);
});

test.each([0, -15_000])(
  'a voter that lost its vote does not vote again, with a clock step of %i ms',
  async (byMs) => {
    const { call, settle, world } = await four();
    world.partition([['c']]);
    expect(await settle(call('a'))).toEqual(['ran']);
    await world.run(100);
    world.heal();
    world.crash('a');
    world.apply({ type: 'wall-jump', node: 'b', byMs });
    world.restart('b', { saved: 'wiped' });
    await world.run(20_000);
    expect(await settle(call('b'), call('c'))).toEqual(['no-majority', 'no-majority']);
  },
);

test.each([-3_600_000, 3_600_000])(
  'one clock that is wrong by %i ms stops no job',
  async (byMs) => {
    const { call, settle, world } = await four();
    world.apply({ type: 'wall-jump', node: 'b', byMs });
    expect(await settle(call('a'))).toEqual(['ran']);
  },
);

test('another list of voters is refused with both lists, and the others go on', async () => {
  const { call, settle, world } = await four();
  await settle(call('a'));
  await expect(world.until(call('d', { voters: ['d'] }))).rejects.toThrow(
    withCode('VOTERS_DIFFER', /\["d"\].* a .*\["a","b","c"\]/),
  );
  expect(await settle(call('a', { voters: ['a'] }))).toEqual(['VOTERS_DIFFER']);
  expect(
    await settle(
      call('b', { voters: ['b'] }, 'next'),
      call('a', { voters: ['c', 'b', 'a'] }, 'next'),
    ),
  ).toEqual(['VOTERS_DIFFER', 'ran']);
});

test('two new lists without a common voter do not both run', async () => {
  const { call, settle } = await four();
  expect(await settle(call('a', { voters: ['a'] }), call('b', { voters: ['b'] }))).toContain(
    'VOTERS_DIFFER',
  );
});

test.each([{ voters: [] }, { voters: 'abc' }, { voters: ['a', 'a'] }])(
  '%o is refused',
  async (changes) => {
    const { call, settle } = await four();
    expect(await settle(call('a', changes))).toEqual(['BAD_OPTION']);
  },
);

test('a misspelled list is named in the log, and blocks no later job', async () => {
  const { call, settle, world } = await four();
  expect(await settle(call('a', { voters: ['A'] }))).toEqual(['no-majority']);
  expect(JSON.stringify(world.log)).toContain('A is not a known member');
  expect(await settle(call('b'))).toEqual(['ran']);
});
