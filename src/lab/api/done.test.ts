/** A file's `done` when it is misused, and functions that remember earlier runs. */
import { readdirSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { EXAMPLES } from '../own/examples.ts';
import type { GossipModule, GossipWorld, LabProgram } from '../own/gossip-program.ts';
import { systemKey } from '../designs/system-names.ts';
import { experiment } from './experiment.ts';
import { simulate } from './own-protocols.ts';

const idle: LabProgram = () => ({ receive() {}, state: () => 1 });
const listing: LabProgram = (node) => {
  const members: Record<string, 'alive'> = {};
  node.every(500, () => node.peers.forEach((peer) => node.send(peer, 0)));
  return {
    receive: (_, from) => (members[from] = 'alive'),
    members: () => members,
    state: () => 1,
  };
};

async function roundsOf(program: LabProgram, done: GossipModule['done'], options: object = {}) {
  const design = { default: program, done };
  const rows = await experiment('converge', { design, nodes: 4, runs: 1, ...options });
  return rows.map(({ rounds }) => rounds);
}

/** Warnings are printed only once, so each test gets a program with its own name. */
function watchWarnings(name: string, program = idle) {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const named = Object.defineProperty(program.bind(undefined), 'name', { value: name });
  return { named, warnings: () => warn.mock.calls.map(([text]) => text).join('\n') };
}

test.for([
  [({ round }: GossipWorld) => round > 1 && JSON.parse('{'), /done\(\) in round 2: SyntaxError/],
  [() => undefined, /of type undefined/],
  [({ round }: GossipWorld) => round, /of type number/],
  [async () => true, /async/],
  [({ states }: GossipWorld) => Object.assign(states, { n0: 2 }), /read-only/],
])('a broken done is reported: %s', async ([done, named]) => {
  await expect(roundsOf(idle, done)).rejects.toThrow(withCode('BAD_OPTION', named as RegExp));
});

test('done needs state()', async () => {
  const rounds = roundsOf(
    () => ({ receive() {} }),
    () => true,
  );
  await expect(rounds).rejects.toThrow(withCode('BAD_OPTION', 'state()'));
});

test('a done that is true from the start gives round 0 and a warning', async () => {
  const { named, warnings } = watchWarnings('instant');
  expect(await roundsOf(named, () => true)).toEqual([0]);
  expect(warnings()).toContain('round 0');
});

test.for([
  (job: { status?: string }) => job.status === 'done',
  (jobs: boolean[]) => jobs.every(Boolean),
  () => true,
  new Set(),
])('an unrelated export named done changes nothing: %s', async (done) => {
  expect(await roundsOf(listing, done)).toEqual([1]);
  const { traceHash } = await simulate({ design: listing, rounds: 2 });
  expect(await simulate({ design: { default: listing, done }, rounds: 2 })).toMatchObject({
    traceHash,
  });
});

test('done wins over members(), unless the goal says otherwise', async () => {
  const done = ({ round }: GossipWorld) => round === 7;
  expect(await roundsOf(listing, done)).toEqual([7]);
  expect(await roundsOf(listing, done, { goal: ['members', 'done'] })).toEqual([1, 7]);
});

test('a done that remembers an earlier run is refused, unless it resets itself', async () => {
  let [calls, size]: [number, number?] = [0];
  const counting = () => ++calls > 3;
  const caching = ({ states }: GossipWorld) => (size ??= Object.keys(states).length) > 4;
  for (const done of [counting, caching])
    await expect(roundsOf(idle, done, { nodes: [4, 5] })).rejects.toThrow(
      withCode('BAD_OPTION', 'earlier run'),
    );
  const resetting = ({ round }: GossipWorld) => (calls = round === 0 ? 1 : calls + 1) > 3;
  expect(await roundsOf(idle, resetting, { nodes: [4, 5] })).toEqual([3, 3]);
});

test('simulate refuses a measure that remembers an earlier run', async () => {
  let doneIn = 0;
  const measure = ({ round, states }: GossipWorld) => {
    if (doneIn === 0 && round === Object.keys(states).length) doneIn = round;
    return { doneIn };
  };
  const design = { default: idle, measure };
  expect((await simulate({ design, nodes: 2, rounds: 5 })).measures[5]!.doneIn).toBe(2);
  await expect(simulate({ design, nodes: 3, rounds: 5 })).rejects.toThrow(
    withCode('BAD_OPTION', /measure\(\).*earlier run/),
  );
});

test('a measure that collects its rounds gets no extra calls', async () => {
  const rounds: number[] = [];
  const measure = ({ round }: GossipWorld) => (rounds.push(round), { left: 2 - round });
  for (const nodes of [2, 3])
    await simulate({ design: { default: idle, measure }, nodes, rounds: 2 });
  expect(rounds).toEqual([0, 1, 2, 0, 1, 2]);
});

test('simulate warns when state() shows a variable of the module', async () => {
  let started = 0;
  const { named, warnings } = watchWarnings('counting', () => {
    const id = started++;
    return { receive() {}, state: () => id };
  });
  await simulate({ design: named, rounds: 1 });
  expect(warnings()).toContain('state() differs');
});

test('every example has a name, unless a built-in design has it', async () => {
  const { warnings } = watchWarnings('unused');
  const files = readdirSync(new URL('../../../examples/gossip', import.meta.url));
  const names = files.flatMap((file) => /(.*)\.mjs$/.exec(file)?.[1] ?? []);
  expect(names.filter((name) => !systemKey(name)).toSorted()).toEqual(EXAMPLES);
  for (const design of [...EXAMPLES, ...EXAMPLES]) await simulate({ design, nodes: 4, rounds: 3 });
  expect(warnings()).toBe('');
});
