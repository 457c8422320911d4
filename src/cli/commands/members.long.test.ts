/** `hearsay members` as users run it. */
import { createInterface } from 'node:readline';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import type { MemberDetails } from '../../agent/client/messages.ts';
import { Program } from '../../../test/support/program.ts';

const program = new Program();

test('changes are printed line by line, also after a restart of the agent', async () => {
  const a = await program.agent('a');
  const b = await program.agent('b', ['--join', a.address, '--tag', 'role=db']);
  const list = (...flags: string[]) => program.run(['members', '--name', 'a', ...flags]).out;
  expect(list('--tag', 'role=db')).not.toMatch(/^✓ {2}a/m);
  expect(list('--tag', 'role=db')).toMatch(/^✓ {2}b/m);
  expect(JSON.parse(list('--status', 'dead', '--json'))).toEqual([]);

  expect(program.run(['members', 'b', '--name', 'a', '--watch'])).toMatchObject({
    code: 2,
    error: expect.stringContaining('--watch'),
  });

  const watch = program.spawn(['members', '--name', 'a', '--watch', '--json']);
  const lines = createInterface(watch.stdout)[Symbol.asyncIterator]();
  const next = async () => JSON.parse((await lines.next()).value as string) as object;
  expect(await next()).toMatchObject({ type: 'members', members: [{ name: 'a' }, { name: 'b' }] });
  b.child.kill('SIGTERM');
  expect(await next()).toMatchObject({ type: 'member-left', member: { name: 'b' } });
  a.child.kill('SIGKILL');
  expect(await next()).toMatchObject({ type: 'unreachable', error: expect.any(String) });
  await program.agent('a');
  expect(await next()).toMatchObject({ type: 'reachable' });
  expect(await next()).toMatchObject({ type: 'member-rejoined', member: { name: 'a' } });
  watch.kill('SIGINT');
  expect(await once(watch, 'exit')).toEqual([0, null]);
});

test('frozen members are not called a partition', async () => {
  const a = await program.agent('a');
  const joined = await Promise.all(
    ['b', 'c', 'd', 'e'].map(async (name) => program.agent(name, ['--join', a.address])),
  );
  const details = () =>
    JSON.parse(program.run(['members', 'b', '--name', 'a', '--json']).out) as MemberDetails;
  const soon = { timeout: 40_000 };
  for (const { child } of joined.slice(0, 2)) child.kill('SIGSTOP');
  await expect.poll(() => details().member.status, soon).toBe('dead');
  for (const { child } of joined.slice(0, 2)) child.kill('SIGCONT');
  await expect.poll(() => details().why.join(), soon).toMatch(/reports that it was paused/);
  expect(details().why.join()).not.toMatch(/partition/);
});
