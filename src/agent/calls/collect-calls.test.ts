/** What an operator learns about calls, in a simulated world. */
import { expect, test } from 'vitest';
import { memberReport } from './member-report-schema.ts';
import { LONG, fleet } from '../../../test/agent/reporting-fleet.ts';

test('open calls have their caller, instance and times, but no payload or key', async () => {
  const { look, nodes, send, serve, troubles, world } = await fleet();
  await serve('a');
  for (const ms of [3000, 77_777, 77_777]) void send('work', ms, { ...LONG, key: 'private' });
  await world.run(4000);
  void nodes.b.send('a', 'work', 77_777, LONG).catch(() => {});
  await world.run(1000);
  const report = await look();
  const seconds = (ms: number | null) => ms && Math.round(ms / 1000);
  expect(
    report.calls.map(({ caller, instance, runningMs, state, waitedMs }) => [
      `${state} ${caller} ${instance}`,
      seconds(waitedMs),
      seconds(runningMs),
    ]),
  ).toEqual([
    ['running c a', 3, 2],
    ['waiting c null', 5, null],
    ['waiting b a', 1, null],
  ]);
  expect(report.skills).toMatchObject([
    { name: 'work', waiting: 2, instances: [{ running: 1, slots: 1, recent: 1, medianMs: 3000 }] },
  ]);
  expect(JSON.stringify(report)).not.toMatch(/77777|private/);
  expect(await troubles()).toEqual([]);
  expect(await look('other')).toMatchObject({ calls: [], skills: [] });
});

test('one broken instance of two is a warning', async () => {
  const { nodes, repeat, serve, troubles } = await fleet();
  nodes.b.services.serve('work', () => Promise.reject(new Error('broken')));
  await serve('a');
  await repeat(30, 10);
  expect(await troubles()).toEqual([expect.stringMatching(/^warning: .* failing on b .*broken/)]);
});

test('garbage is neither a request nor a report', async () => {
  const { nodes, serve, world } = await fleet();
  await serve('a');
  for (const request of [7, 'x', [], { limit: -1, skill: {} }, { limit: 1e300 }]) {
    const answers = nodes.op.query('hearsay:calls', request, { names: ['a'] });
    const { value } = (await world.until(answers.next())).value!;
    expect(memberReport.safeParse(value).success).toBe(true);
  }
  const good = { served: [], called: [], open: [] };
  const bad = [
    { served: [{ skill: 'x', slots: -1 }] },
    { open: [['x', 'lost', 1]] },
    { called: 1 },
  ];
  for (const each of bad) expect(memberReport.safeParse({ ...good, ...each }).success).toBe(false);
});
