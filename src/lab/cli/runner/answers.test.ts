import { expect, test } from 'vitest';
import { hearsay } from '../../../../test/support/sim-command.ts';

/** The sentences between the question and the first empty line. */
async function headline(command: string): Promise<string> {
  const { out } = await hearsay('sim', ...command.split(' '));
  return out.split('\n\n')[0]!.split('\n').slice(1).join(' ');
}

test('each varied setting gets its own answer, and ties are named', async () => {
  const answers = (await headline('sync --facts 300 --differences 0,10')).split('With ').slice(1);
  expect(answers).toEqual([
    expect.stringMatching(/^0 differences, .* is checksum or rateless at /),
    expect.stringMatching(/^10 differences, .* is rateless at /),
  ]);
});

test('of many settings, only the first and the last are answered', async () => {
  const text = await headline('sync --facts 100 --differences 2,3,4,5');
  expect(text.match(/With \d differences/g)).toEqual(['With 2 differences', 'With 5 differences']);
});

test('a mode with unfinished runs is not ranked', async () => {
  const text = await headline('exchange --nodes 20 --loss 85% --runs 1');
  expect(text).toMatch(/rounds with push \(.*Some runs of pull and push-pull didn't finish/);
});

test('push-sum is judged by its last round', async () => {
  const text = await headline('aggregate --nodes 10,20 --rounds 30 --runs 2');
  expect(text.match(/With \d+ nodes, the error after round 30 is [\d.]+ % with 0 %/g)).toHaveLength(
    2,
  );
});

test('zones on and off are compared, and one alone gets the general headline', async () => {
  expect(await headline('zones --nodes 10 --runs 1')).toMatch(/^Zones cut .* by \d+ %/);
  expect(await headline('zones --nodes 4 --zones on --runs 1')).toMatch(/^The traffic .* is \d+/);
});
