import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Program } from '../../support/program.ts';

const program = new Program();

function scenario(text: string): string {
  const file = join(program.folder, 'scenario.yaml');
  writeFileSync(file, text);
  return file;
}

test('a scenario runs with real agents, beside its prediction', () => {
  const file = scenario(`
nodes: 4
timeline:
  - { atMs: 3s, node: n0, command: publish, argument: =hello }
  - { atMs: 3s, type: slow, node: n1, byMs: 5 }
  - { atMs: 4s, type: power-off, node: n2 }
  - { atMs: 10s, type: restart, node: n2, saved: wiped }
untilMs: 14s
`);
  const { code, error, out } = program.run(['sim', 'run', file, '--live', '--runs', '3']);
  expect([code, error]).toEqual([0, '']);
  const [, comparison = ''] = out.split('with real agents (medians)');
  for (const change of ['start', 'join', 'event']) {
    const row = new RegExp(`${change} known to 100 %, ms +\\d+ +[\\d–]+ +\\d+ `);
    expect(comparison).toMatch(row);
  }
  expect(comparison).toMatch(/crash suspected, ms +\d+ +[\d–]+ +\d+ /);
  expect(comparison).toMatch(/false deaths +0.0 +[\d.–]+ +0.0 /);
}, 60_000);

test('what real agents cannot do is refused before the run, with its line', () => {
  const refusal = (text: string): string =>
    program.run(['sim', 'run', scenario(text), '--live']).error;
  expect(refusal('nodes: 3\ntimeline: [{ atMs: 1s, type: starve, node: n2 }]')).toContain(
    'scenario.yaml:2:30: timeline[0].type: --live',
  );
  expect(refusal('nodes: 51')).toContain('at most 50 nodes');
});

test('real agents take the zones of a scenario', () => {
  const nodes = 'nodes: [{ name: a, zone: a }, { name: b, zone: b }]';
  const file = scenario(`${nodes}\nconfig: { zones: true }\nuntilMs: 3s`);
  const { code, error, out } = program.run(['sim', 'run', file, '--live', '--runs', '1']);
  expect([code, error]).toEqual([0, '']);
  expect(out.split('with real agents (medians)')[1]).toMatch(
    /start known to 100 %, ms +\d+ +[\d–]+ +\d+ /,
  );
}, 60_000);
