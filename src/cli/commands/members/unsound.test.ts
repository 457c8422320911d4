import { Command } from 'commander';
import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { MemberHistory } from '../../../live/history/member-history.ts';
import { listedMembers } from '../../../agent/routes/membership.ts';
import type { AgentParts } from '../../../agent/api/route.ts';
import { explainSuspicion } from '../../../agent/client/explanation/explain-suspicion.ts';
import { registerMembers } from '../members.ts';
import { memberDetails } from '../../text/member-details.ts';
import { memberTable } from '../../text/member-table.ts';
import type { StyledLine } from '../../text/paint.ts';
import { memberFilter, parseStatuses } from './member-filter.ts';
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
  expect(explainSuspicion({ member: watched.list[0]!, history: [] }, 0)[0]).toMatch(
    /^f is unsound/,
  );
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

test('refutations do not reset the time for which a member is shown as unsound', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c', 'd', 'e', 'f']);
  const history = new MemberHistory(nodes.a, () => world.elapsedMs);
  const watched = new WatchedMembers(memberFilter({ status: ['unsound'] }));
  for (const type of ['member-unsound', 'member-suspected', 'member-refuted'] as const) {
    nodes.a.on(type, (event) => watched.apply(event, world.elapsedMs));
  }
  world.apply({ type: 'loss', node: 'f', loss: 0.7 });
  await world.until(() => nodes.a.members.get('f')?.quality === 'unsound');
  await world.run(50_000);
  const listed = listedMembers({ cluster: nodes.a, history } as AgentParts, false);
  const member = listed.find(({ name }) => name === 'f')!;
  expect(member.since).toBeGreaterThan(member.unsoundSince!);
  const textOf = (lines: StyledLine[]) =>
    lines
      .flat()
      .map(({ text }) => text)
      .join('');
  const now = world.elapsedMs;
  expect(textOf(memberTable([member], now))).toMatch(/unsound .* 50 s/);
  expect(textOf(memberTable(watched.list, now))).toMatch(/unsound .* 50 s/);
  expect(textOf(memberDetails({ member, history: [], why: [] }, now, 80))).toContain(
    'unsound for 50 s',
  );
});

test('`sound` selects live members that are not unsound, `alive` ignores the quality', () => {
  const members = [
    { status: 'alive', quality: 'sound', tags: {} },
    { status: 'suspect', quality: 'sound', tags: {} },
    { status: 'alive', quality: 'unsound', tags: {} },
    { status: 'dead', quality: 'sound', tags: {} },
  ] as const;
  const wanted = (text: string) =>
    members.map((member) => memberFilter({ status: parseStatuses(text) })(member));
  expect(wanted('sound')).toEqual([true, true, false, false]);
  expect(wanted('alive')).toEqual([true, false, true, false]);
});

test('the explanation of an unsound member does not blame the path to its last accuser', () => {
  const accusers = [{ by: 'a', met: 'silence' }] as const;
  const suspicion = {
    type: 'suspected',
    accuser: 'a',
    accusers,
    path: undefined,
    again: false,
  } as const;
  const history = [{ ...suspicion, at: 0, life: 'f1', suspects: 1, members: 6, health: 0 }];
  const why = (quality: 'sound' | 'unsound') =>
    explainSuspicion(
      { member: { name: 'f', address: 'f:1', status: 'suspect', quality }, history },
      0,
    ).join();
  expect(why('sound')).toContain('Only a suspected it');
  expect(why('unsound')).not.toContain('Only a');
});

test('the help fits 80 columns', () => {
  let help = '';
  const program = new Command().configureOutput({
    writeOut: (text) => (help += text),
    getOutHelpWidth: () => 80,
  });
  registerMembers(program);
  program.commands[0]!.outputHelp();
  expect(help).toContain('Examples:');
  expect(help.split('\n').filter((line) => line.length > 80)).toEqual([]);
});
