import { expect, test, vi } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import type { MemberHistory } from '../../live/history/member-history.ts';
import { adoptLatest, backdateMembers, witnessedHistory } from './witnesses.ts';

/** Members from the oldest to the youngest, with their answers. The youngest answers first. */
function clusterOf(answers: Record<string, unknown>): Cluster {
  const all = Object.keys(answers).map((name, start) => ({ name, start, status: 'alive' }));
  const get = (name: string) => all.find((member) => member.name === name);
  return {
    phase: 'running',
    members: Object.assign([...all], { all: () => all, get }),
    query: (_query: string, _payload: unknown, { names }: { names: string[] }) =>
      names.toReversed().map((from) => ({ from, value: answers[from] })),
  } as unknown as Cluster;
}

const LEFT = { type: 'left', at: 5, life: 'x1' };

test.each([
  ['b', { a: [LEFT], b: [LEFT], c: [LEFT] }],
  ['c', { a: [LEFT], b: [], c: [LEFT] }],
  ['a', { a: [LEFT], b: 'no list' }],
  [undefined, { a: undefined }],
])('the history of a comes from %s', async (recordedBy, answers) => {
  expect((await witnessedHistory(clusterOf(answers), 'a'))?.recordedBy).toBe(recordedBy);
});

test('malformed entries are left out', async () => {
  const changes = [{ at: 1e300 }, { life: 1 }, { type: 'suspected' }, { type: 'toString' }];
  const b = [null, ...changes.map((change) => ({ ...LEFT, ...change })), LEFT];
  expect((await witnessedHistory(clusterOf({ b }), 'a'))?.history).toEqual([LEFT]);
});

test('the age of a status comes from the oldest other member, if it is possible', async () => {
  const backdate = vi.fn<MemberHistory['backdate']>();
  const cluster = clusterOf({ a: [[900], [800], [1e300]], b: [[30, 20]], c: [[31, 21]] });
  await backdateMembers(cluster, { backdate } as unknown as MemberHistory);
  expect(backdate.mock.calls.map(String)).toEqual([
    'a,since,30',
    'a,unsoundSince,20',
    'b,since,800',
  ]);
});

test('the latest entries come from the oldest member, whose verdicts are not our own', async () => {
  const adopt = vi.fn<MemberHistory['adopt']>();
  const failed = { ...LEFT, name: 'c', type: 'failed', accusers: [], own: true, afterMs: 1 };
  await adoptLatest(clusterOf({ a: [LEFT, failed], b: [] }), { adopt } as unknown as MemberHistory);
  expect(adopt).toHaveBeenCalledExactlyOnceWith([{ ...failed, own: false }]);
});
