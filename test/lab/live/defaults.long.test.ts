import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Program } from '../../support/program.ts';

const program = new Program();

test('plain `converge` shows packets to people, and warns programs about the model', () => {
  const { out } = program.run(['sim', 'converge', '--runs', '1']);
  expect(out).toMatch(/^push-pull +100 +2 +packets/m);
  expect(out).not.toContain('model');
  const json = program.run(['sim', 'converge', '--runs', '1', '--json']);
  expect(JSON.parse(json.out)).toHaveLength(192);
  expect(json.error).toContain('the model can halve the rounds');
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
