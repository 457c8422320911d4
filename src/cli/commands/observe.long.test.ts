import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import { fakeMemberlist } from '../../../test/systems/live/fake-memberlist.ts';
import { Program } from '../../../test/support/program.ts';

const program = new Program();

async function output(args: readonly string[]) {
  const child = program.spawn(['observe', ...args]);
  const lines: string[] = [];
  const onLine = createInterface(child.stdout).on('line', (line) => lines.push(line));
  return { child, lines, onLine };
}

test('observe lists the members as a table or as JSON', async () => {
  const { address: node } = await fakeMemberlist({ a: 0, 'b\u001B[2J': 2 });
  const table = await output(['Consul', node]);
  await once(table.child, 'close');
  expect(table.lines).toEqual([
    '   name        status  address        tags',
    '✓  a           alive   10.0.0.4:7946',
    '✗  b\\u{1b}[2J  dead    10.0.0.4:7946',
  ]);
  const json = await output(['serf', node, '--json']);
  await once(json.child, 'close');
  expect(JSON.parse(json.lines[0]!)).toMatchObject([{ name: 'a', status: 'alive' }, {}]);
});

test('observe --follow prints each change', async () => {
  const states = { a: 0, b: 0 };
  const { address: node } = await fakeMemberlist(states);
  const { lines, onLine } = await output(['serf', node, '--follow', '--interval', '100ms']);
  while (lines.length < 3) await once(onLine, 'line');
  states.b = 1;
  await once(onLine, 'line');
  expect(lines.at(-1)).toMatch(/^\d\d:\d\d:\d\d {2}b \(10\.0\.0\.4:7946\) is suspected$/);
});

test('a node that is not there ends the program with exit code 7', async () => {
  const { code, error } = program.run(['observe', 'serf', '127.0.0.1:1']);
  expect({ code, error }).toEqual({
    code: 7,
    error: 'hearsay: 127.0.0.1:1 refuses connections\n',
  });
  expect(program.run(['observe', 'srf', '127.0.0.1:1']).code).toBe(2);
  expect(program.run(['observe', 'serf', '127.0.0.1:1', '--password', 'a'])).toMatchObject({
    code: 2,
    error: expect.stringMatching(/--password: .*redis-cluster/),
  });
  const env = { REDISCLI_AUTH: 'a' };
  expect(program.run(['observe', 'serf', '127.0.0.1:1'], { env }).code).toBe(7);
  expect(program.run(['observe', 'redis', '127.0.0.1:1', '--user', 'a'])).toMatchObject({
    code: 2,
    error: expect.stringMatching(/--password: .*--user/),
  });
});
