import { expect, onTestFinished, test } from 'vitest';
import { AppProcess } from '../../support/app-process.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { eventually, Nodes } from '../security/nodes.ts';

const nodes = new Nodes();
const PROGRAM = [process.execPath, `${import.meta.dirname}/exhausted-member.mjs`];

test('a seed without descriptors says so; a join waits, and members go on', async (context) => {
  skipWithout(context, 'sh');
  const seed = new AppProcess(['-c', 'ulimit -n 256 && exec "$@"', 'sh', ...PROGRAM], {
    command: 'sh',
  });
  onTestFinished(async () => seed.kill());
  const [, address] = await seed.line(/^address (.*)/);
  const exhaust = async (): Promise<void> => {
    const from = seed.lines.length;
    seed.child.stdin.write('exhaust\n');
    await seed.line(/^EMFILE/, from);
  };

  // The seed is alone, so it dials nobody, and Node.js hides the failed accepts.
  await exhaust();
  const joining = nodes.join('a', { seeds: [address!], joinTimeoutMs: 120_000 });
  await seed.line(/too many open files/);
  await eventually(() => expect(nodes.log).toContain('a proxy or node is slow'));
  seed.child.stdin.write('release\n');
  const a = await joining;
  const before = await a.send<number>('seed', 'troubles');
  expect(before).toBeGreaterThan(0);

  await exhaust();
  await eventually(async () => expect(await a.send('seed', 'troubles')).toBeGreaterThan(before));
  expect(a.members.get('seed')?.status).toBe('alive');
  expect(nodes.log).not.toContain('member-failed');
});
