import { expect, test } from 'vitest';
import { runScript, startMembers, until } from './leaving.ts';

const RUNS = 15;

test(`${RUNS} programs join, publish and leave: every event arrives`, async () => {
  const members = await startMembers();
  for (let i = 0; i < RUNS; i++) {
    await runScript(`script-${i}`, members, async (cluster) => cluster.topic('news').publish(i));
  }
  await until(() => members.every(({ events }) => events.length === RUNS));
  const sent = Array.from({ length: RUNS }, (_, i) => i);
  for (const { events } of members) {
    expect(events.toSorted((a, b) => Number(a) - Number(b))).toEqual(sent);
  }
  await Promise.all(members.map(async ({ cluster }) => cluster.leave()));
}, 600_000);
