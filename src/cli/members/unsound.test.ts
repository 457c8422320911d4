import { expect, test } from 'vitest';
import { worldCluster } from '../../../test/world-cluster.ts';
import { MemberHistory } from '../../agent/member-history.ts';
import { explainSuspicion } from '../../client/explanation/explain-suspicion.ts';
import { memberTable } from '../text/member-table.ts';
import { memberFilter } from './member-filter.ts';
import { WatchedMembers } from './watched-members.ts';

test('filter, table, changes, history and explanation show an unsound member', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c', 'd', 'e', 'f']);
  const history = new MemberHistory(nodes.a);
  const watched = new WatchedMembers(memberFilter({ status: ['unsound'] }));
  const changesWith = async (loss: number): Promise<string[]> => {
    world.apply({ type: 'loss', node: 'f', loss });
    await world.run(120_000);
    const listed = nodes.a.members.all().map((member) => ({ ...member, rttMs: 1, since: 0 }));
    return watched.replaceAll(listed).map(({ type }) => type);
  };
  expect(await changesWith(0.7)).toContain('member-unsound');
  const rows = memberTable(watched.list, 0).map((line) => line.map(({ text }) => text).join(''));
  expect(rows.slice(1)).toEqual([expect.stringMatching(/^! +f +unsound /)]);
  expect(explainSuspicion(watched.list[0]!, [], 0)[0]).toMatch(/^f is unsound/);
  expect(await changesWith(0)).toContain('member-sound');
  const ownLines = world.log
    .map(({ text }) => text)
    .filter((text) => /^this node is \w*sound/.test(text));
  expect(ownLines).toEqual([
    'this node is unsound: check its network and CPU',
    'this node is sound again',
  ]);
  expect(history.entriesOf('f').map(({ type }) => type)).toContain('sound');
});
