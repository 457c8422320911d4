/** The commands `tags` and `evict` of the compiled program. */
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { OPEN_HTTP } from '../../../test/support/open-http.ts';
import { Program } from '../../../test/support/program.ts';

const program = new Program();
const run = program.run.bind(program);

test('tags shows, sets and removes tags, and other agents see the change', async () => {
  const a = await program.agent('a', ['--tag', 'role=web', 'zone=1']);
  await program.agent('b', ['--join', a.address]);
  const tags = (...args: string[]) => run(['tags', '--name', 'a', ...args]);
  const seen = (): unknown => {
    const listed = run(['members', '--name', 'b', '--json']).out;
    return (JSON.parse(listed) as { tags: unknown }[])[0]?.tags;
  };
  expect(tags()).toEqual({ code: 0, out: 'role=web\nzone=1\n', error: '' });
  const changed = tags('role=db', 'note=a=b\nc', 'empty=', '--remove', 'zone');
  const out = 'empty=\nnote=a=b\\u{a}c\nrole=db\n';
  expect(changed).toEqual({ code: 0, out, error: '' });
  const all = { role: 'db', note: 'a=b\nc', empty: '' };
  await expect.poll(seen, { timeout: 20_000 }).toEqual(all);
  expect(JSON.parse(tags('--json').out)).toEqual(all);

  const gone = tags('--remove', 'zone', '--remove', 'note', '--json');
  expect({ ...gone, out: JSON.parse(gone.out) as unknown }).toEqual({
    code: 1,
    out: { role: 'db', empty: '' },
    error: expect.stringContaining('tag zone'),
  });
  const refused: [string[], RegExp][] = [
    [['role'], /^hearsay: write tags as key=value, not role\n$/],
    [['=x'], /^hearsay: write tags as key=value, not =x\n$/],
    [['__proto__=1'], /^hearsay: tags: .*__proto__ cannot be a key\n$/],
    [['role=x', '--remove', 'role'], /^hearsay: --remove: cannot both set and remove role\n$/],
    [['--remove'], /^hearsay: option '--remove <key>' argument missing\n$/],
    [['--set', 'x=1'], /^hearsay: unknown option '--set'/],
  ];
  for (const [args, error] of refused) {
    expect(tags(...args)).toEqual({ code: 2, out: '', error: expect.stringMatching(error) });
  }
  expect(JSON.parse(tags('--json').out)).toEqual({ role: 'db', empty: '' });
  expect(run(['tags', 'x=1', '--name', 'nobody'])).toMatchObject({ code: 3, out: '' });
});

test('a tag with two values is refused, and a repeated flag warns', async () => {
  const twice = ['--tag', 'role=web', '--tag', 'role=db'];
  const a = await program.agent('a', ['--log-format', 'text', '--log-format', 'json']);
  const refused = { code: 2, error: expect.stringContaining('role=web or role=db') };
  for (const command of [['agent'], ['members'], ['query', 'info'], ['services']]) {
    expect(run([...command, '--name', 'a', ...twice])).toMatchObject(refused);
  }
  expect(run(['tags', 'role=web', 'role=db', '--name', 'a'])).toMatchObject(refused);
  expect(run(['leave', '--name', 'nobody', '--name', 'a'])).toMatchObject({
    code: 0,
    error: expect.stringMatching(/^hearsay: --name .*\n$/),
  });
  const log = (await text(a.child.stderr)).trim().split('\n');
  expect(JSON.stringify(log.map((line) => JSON.parse(line) as unknown))).toContain('--log-format');
});

test.for(['socket', 'HTTP'])('evict takes several names, by %s', async (way) => {
  const a = await program.agent('a', OPEN_HTTP);
  const others = await Promise.all(
    ['b', 'c', 'd', 'e'].map(async (name) => program.agent(name, ['--join', a.address])),
  );
  const target = way === 'HTTP' ? ['--agent', a.http!] : ['--name', 'a'];
  const evict = (...args: string[]) => run(['evict', ...args, ...target]);
  expect(evict('b', 'c', 'b')).toEqual({ code: 0, out: 'evicted b\nevicted c\n', error: '' });
  const partly = evict('nobody', 'a', 'd', '--json');
  expect(partly).toMatchObject({ code: 1, error: expect.stringMatching(/nobody.*\n.*itself/) });
  expect(JSON.parse(partly.out)).toEqual({
    evicted: false,
    members: ['nobody', 'a', 'd'].map((name) => ({ name, evicted: name === 'd' })),
  });
  expect(JSON.parse(evict('e', '--json').out)).toEqual({ evicted: true });
  expect(await Promise.all(others.map(async ({ ended }) => ended))).toEqual([4, 4, 4, 4]);
});

test('join quotes an invalid address, without the name of the request field', async () => {
  await program.agent('a');
  const { code, error } = run(['join', '--name', 'a', '127.0.0.1:99999']);
  expect([code, error]).toEqual([2, expect.stringMatching(/^hearsay: expected host.*:99999/)]);
});
