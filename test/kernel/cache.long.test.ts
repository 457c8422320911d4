import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ipOf, KernelLab } from './kernel-lab.ts';
import type { MemberProcess } from './member-process.ts';

const read = (member: MemberProcess, source: number) =>
  member.run(({ cluster }, value) => cluster.cache('x').getOrLoad('k', () => value), source);
const remove = (member: MemberProcess) =>
  member.run(async ({ cluster }) => (await cluster.cache('x').delete('k')).unconfirmed);

test('neither a blocked process nor one that is cut off keeps a deleted value', async (context) => {
  const lab = await KernelLab.open(context, 3);
  const [a, b, c] = (await lab.startAll()) as [MemberProcess, MemberProcess, MemberProcess];
  for (const member of [a, b, c]) await read(member, 1);

  // It reads before it has had any chance to look at its sockets.
  const afterBlock = c.run(({ cluster }) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000);
    return cluster.cache('x').getOrLoad('k', () => 2);
  });
  await sleep(200);
  await remove(a);
  expect(await afterBlock).toBe(2);

  await lab.router.filter([`ip saddr ${ipOf(3)} drop`, `ip daddr ${ipOf(3)} drop`]);
  expect(await remove(a)).toContain(c.name);
  await sleep(5000);
  expect([await read(b, 3), await read(c, 3)]).toEqual([3, 3]);

  await remove(c);
  await lab.router.filter([]);
  await expect.poll(() => read(b, 4), { timeout: 60_000 }).toBe(4);
});
