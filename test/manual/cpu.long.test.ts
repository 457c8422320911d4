/** Runs the scenario and the commands that show the CPU model. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hearsay, scratch } from '../support/sim-command.ts';

test('the sample of a scenario runs', async () => {
  const [yaml] = /nodes: 20\ncpu:[^`]*/.exec(readFileSync('docs/reference/scenarios.md', 'utf8'))!;
  const { out } = await hearsay('sim', 'run', scratch()('cpu.yaml', yaml), '--runs', '1');
  expect(out).toMatch(/\nCPU ms\/s per node +\d/);
});

const commands = readFileSync('docs/lab/predict.md', 'utf8').match(/(?<=^hearsay )sim .*cpu.*/gm)!;

test.each(commands)('hearsay %s has a row for each quota', async (command) => {
  const { out } = await hearsay(...command.split(' '), '--runs', '1', '--workers', '1');
  expect(out).toMatch(/CPU quota .*\n[- ]+\n.*0\.05 .*\n.*0\.1 .*\n.*0\.5 .*\n.* 1 /);
});
