import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import type { HistoryEntry } from '../../entries/client.ts';
import { answerView } from '../../live/history/history-answers.ts';

const agents = new Agents();

test('agents report how they saw a member over time', async () => {
  const { address: seed, client } = await agents.start({ name: 'a' });
  const b = await agents.start({ name: 'b', seeds: [seed] });
  await agents.start({ name: 'c', seeds: [seed] });
  await expect.poll(async () => (await b.client.members()).length).toBe(3);
  await agents.start({ name: 'd', seeds: [seed] });
  await expect.poll(async () => (await b.client.members()).length).toBe(4);
  const alive = { at: expect.any(Number), status: 'alive' };
  const views = await client.views('d');
  expect(views.map(({ from }) => from)).toEqual(['b', 'c']);
  expect(views[0]!.changes).toEqual([alive]);
  expect(await client.views('unknown')).toContainEqual({ from: 'b', changes: [] });
});

test('an answer has the latest changes, and fits a packet', () => {
  const types = ['suspected', 'suspected', 'refuted', 'updated'] as const;
  const history = Array.from({ length: 200 }, (_, i) => {
    return { at: 1_797_887_279_396 + i, type: types[i % types.length] };
  }) as HistoryEntry[];
  const answer = answerView(history);
  expect(answer.at(-1)).toEqual([1_797_887_279_396 + 198, 'alive']);
  expect(new Set(answer.map(([, status]) => status)).size).toBe(2);
  expect(JSON.stringify(answer).length).toBeLessThan(1023);
});
