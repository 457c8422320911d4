import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Program } from '../../support/program.ts';

const program = new Program();

test('plain `converge` measures the same for the table and for --json', () => {
  const { out } = program.run(['sim', 'converge', '--runs', '1']);
  expect(out).toMatch(/^push-pull +100 +2 +packets/m);
  expect(out).not.toContain('model');
  const json = program.run(['sim', 'converge', '--runs', '1', '--json']).out;
  const rows = JSON.parse(json) as Record<string, unknown>[];
  expect(rows).toHaveLength(2 * 5 * 3); // Modes, sizes and fanouts.
  for (const { mode, nodes, fanout, engine, rounds } of rows)
    expect(out).toMatch(new RegExp(`^${[mode, nodes, fanout, engine, rounds].join(' +')}\\b`, 'm'));
});

test('the large table of the model comes with a warning', () => {
  const { error, out } = program.run('sim converge --engine model --runs 1 --json'.split(' '));
  expect(JSON.parse(out)).toHaveLength(192);
  expect(error).toContain('the model can halve the rounds');
});

test('a custom protocol that leaks stops within the memory limit', () => {
  const file = join(program.folder, 'leak.mjs');
  writeFileSync(
    file,
    `export default function agent(node) {
      const seen = [];
      node.every(100, () => seen.push(new Array(10_000).fill(1), new Array(10_000).fill(2)));
      return { receive() {}, state: () => ({ seen: seen.length }) };
    }`,
  );
  const env = { HEARSAY_LAB_MEMORY_MB: '400' };
  const { error } = program.run(['sim', 'run', '--design', file, '--nodes', '20'], { env });
  expect(error).toContain('over 200 MB of memory');
});
