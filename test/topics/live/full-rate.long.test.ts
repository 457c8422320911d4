/** The promise of topics under faults: four real processes, and a publisher at its full rate. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { NEEDED_BYTES_MAX } from '../../../src/features/topics/events/publisher-event-log.ts';
import {
  eventually,
  expectAllEvents,
  MemberProcesses,
  runsUpTo,
  type MemberProcess,
  type Run,
} from './member-processes.ts';

const processes = new MemberProcesses();
const start = () => processes.start(['publisher', 'a', 'b', 'c']);
/** More than a publisher can send without an acknowledgement. */
const STRETCH_EVENTS = 5000;
/** A full log, and as much again for the channels and the sockets. */
const GROWTH_BYTES_MAX = 2 * NEEDED_BYTES_MAX;
/** Twice the memory that the publisher may keep for them. */
const FLOOD = { count: Math.ceil((2 * GROWTH_BYTES_MAX) / 1000), bytes: 1000 };
/** One line for each ten seconds of the time limit of a test. */
const LINES_MAX = 18;

test('all get every event while connections are closed and reset', async () => {
  const { publisher, a, b, c } = await start();
  const all = [publisher, a, b, c];
  const publishing = publisher.ask('publish', { bytes: 200 });
  for (const how of ['destroy', 'resetAndDestroy', 'destroy', 'resetAndDestroy'] as const) {
    await runsUpTo(a, lastOf(await runsUpTo(a, 1)) + STRETCH_EVENTS);
    await publisher.ask('call', 'a');
    const closed = await Promise.all(all.map((member) => member.ask('closeConnections', how)));
    expect(Math.max(...closed)).toBeGreaterThan(0);
  }
  await runsUpTo(a, lastOf(await runsUpTo(a, 1)) + STRETCH_EVENTS);
  await publisher.ask('stopPublishing');
  await expectAllEvents(all, await publishing);
  for (const member of all) expect((await member.ask('view')).failed).toEqual([]);
});

test.for([
  { name: 'all receivers run', lagMs: 0 },
  { name: 'one receiver lags', lagMs: 500 },
])('survivors have the same events if the publisher is killed while $name', async ({ lagMs }) => {
  const { publisher, a, b, c } = await start();
  const survivors = [a, b, c];
  const ended = publisher.ask('publish', { bytes: 200 }).catch(() => {});
  await runsUpTo(c, STRETCH_EVENTS);
  if (lagMs > 0) c.child.kill('SIGSTOP');
  await sleep(lagMs);
  await publisher.kill();
  c.child.kill('SIGCONT');
  await ended;
  await eventually(async () => {
    const views = await Promise.all(survivors.map((member) => member.ask('view')));
    const runs = [{ type: 'event', from: 1, to: lastOf(views[0]!.runs) }];
    expect(views).toEqual(survivors.map(() => ({ members: 3, failed: ['publisher'], runs })));
  });
});

test('a stopped receiver costs bounded memory, and the others get everything', async () => {
  const { publisher, a, b, c } = await start();
  const flooding = flood(publisher);
  await runsUpTo(c, 1);
  c.child.kill('SIGSTOP');
  expect(await flooding).toBeLessThan(GROWTH_BYTES_MAX);
  await expectAllEvents([publisher, a, b], FLOOD.count);
  await eventually(async () => expect(await linesOf(publisher, /member c .* failed/)).toBe(1));
  c.child.kill('SIGCONT');
  expectEventsOrGaps(await runsUpTo(c, FLOOD.count), FLOOD.count);
  // Late timers wait until the input has been read.
  await eventually(async () => {
    expect((await c.ask('troubles')).host!.timersLate).toBeGreaterThan(0);
    expect(await linesOf(c, /event loop was blocked/)).toBeGreaterThan(0);
  });
});

test.for(['blocks', 'throws'] as const)(
  'a listener that %s costs bounded memory, and the other members get everything',
  async (kind) => {
    const { publisher, a, b, c } = await start();
    await c.ask('addBadListener', kind);
    expect(await flood(publisher)).toBeLessThan(GROWTH_BYTES_MAX);
    await expectAllEvents([publisher, a, b], FLOOD.count);
    const calls = await c.ask('removeBadListener');
    expect(calls).toBeGreaterThan(0);
    // Both listeners make their member slow, and a member that stays slow gets gaps.
    expectEventsOrGaps(await runsUpTo(c, FLOOD.count), FLOOD.count);
    const { listenerErrors, protocol } = await c.ask('troubles');
    expect(listenerErrors).toBe(kind === 'throws' ? calls : 0);
    if (kind === 'blocks') expect(protocol.events!.gaps).toBeGreaterThan(0);
    const lines = await linesOf(
      c,
      kind === 'throws' ? /listener for topic ".+" threw/ : /missed events/,
    );
    expect(lines).toBeGreaterThan(0);
    expect(lines).toBeLessThanOrEqual(LINES_MAX);
  },
);

/** Resolves with the highest growth of the publisher's memory, in bytes. */
async function flood(publisher: MemberProcess): Promise<number> {
  const before = await publisher.ask('heldBytes');
  const publishing = publisher.ask('publish', FLOOD);
  let peak = before;
  for (let isDone = false; !isDone;) {
    isDone = (await Promise.race([publishing, sleep(500)])) !== undefined;
    peak = Math.max(peak, await publisher.ask('heldBytes'));
  }
  return peak - before;
}

async function linesOf(member: MemberProcess, pattern: RegExp): Promise<number> {
  return (await member.ask('troubles')).lines.filter((line) => pattern.test(line)).length;
}

/** Expects that each number is in exactly one event or gap, in order. */
function expectEventsOrGaps(runs: readonly Run[], count: number): void {
  expect(runs.filter(({ type }) => type === 'damaged')).toEqual([]);
  const starts = [...runs.map(({ from }) => from), count + 1];
  expect(starts).toEqual([1, ...runs.map(({ to }) => to + 1)]);
}

function lastOf(runs: readonly Run[]): number {
  return runs.at(-1)!.to;
}
