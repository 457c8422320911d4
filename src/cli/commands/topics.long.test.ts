/** `hearsay event` and `hearsay trace` as users run them. */
import { expect, test } from 'vitest';
import { Program } from '../../../test/support/program.ts';
import { traceLines } from './topics.ts';

const program = new Program();

test('an event of one agent can be followed and traced at another', async () => {
  const a = await program.agent('a');
  expect(program.run(['trace', '--list'])).toEqual({ code: 0, out: '', error: '' }); // The only.
  await program.agent('b', ['--join', a.address]);
  const event = (...args: string[]) => program.run(['event', ...args, '--name', 'a']);
  expect(event('deploy', '{"sha":"1"}', '--trace')).toEqual({ code: 0, out: '', error: '' });
  const follow = program.spawn([
    'event',
    'deploy',
    '--follow',
    '--replay',
    '--json',
    '--name',
    'b',
  ]);
  let told = '';
  follow.stdout.on('data', (chunk: Buffer) => (told += String(chunk)));
  const seen = () =>
    told
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as { origin: string; value?: unknown; key?: string })
      .map(({ key, origin, value }) => ({ key, origin, value }));
  const first = { key: undefined, origin: 'a', value: { sha: '1' } };
  await expect.poll(seen, { timeout: 20_000 }).toEqual([first]);
  expect(event('deploy', 'text', '--key', 'k').code).toBe(0);
  const second = { key: 'k', origin: 'a', value: 'text' };
  await expect.poll(seen, { timeout: 20_000 }).toEqual([first, second]);

  const trace = program.run(['trace', '--name', 'b']);
  expect(trace.code).toBe(0);
  expect(trace.out).toMatch(/^event 1 from a on deploy\na {2}published\n└─ b {2}\+-?\d+ ms {2}/);
  expect(program.run(['trace', 'a', '2', '--name', 'b'])).toMatchObject({ code: 1, out: '' });
  for (const topic of ['', '..']) {
    expect(event(topic, 'x')).toMatchObject({ code: 2, error: expect.stringContaining('topic') });
  }
  expect(event('deploy', 'x', '--replay')).toMatchObject({ code: 2, out: '' });
  expect(event('deploy')).toMatchObject({ code: 2 });
  const input = 'x'.repeat(2 ** 20 + 1);
  expect(program.run(['event', 'deploy', '--file', '-', '--name', 'a'], { input })).toMatchObject({
    code: 2,
    error: expect.stringContaining('1048576'),
  });
});

test('shows as a tree which member sent the event to which', () => {
  const leaf = { heldMs: 2, atMs: 40, children: [] };
  const lines = traceLines({
    origin: 'a',
    nodeId: 'id',
    seq: 7,
    topic: 'deploy',
    silent: ['e'],
    roots: [
      {
        member: 'a',
        path: undefined,
        heldMs: 0,
        atMs: 0,
        children: [
          {
            member: 'b',
            path: 'eager',
            heldMs: 0,
            atMs: 20,
            children: [{ ...leaf, member: 'c', path: 'retransmit' }],
          },
          { ...leaf, member: 'd', path: 'fetch' },
        ],
      },
    ],
  });
  expect(`${lines.join('\n')}\n`).toBe(
    `event 7 from a on deploy
a  published
├─ b  +20 ms  pushed, forwarded after 0 ms
│  └─ c  +40 ms  retransmitted, forwarded after 2 ms
└─ d  +40 ms  fetched, forwarded after 2 ms
no report from: e
`,
  );
});
