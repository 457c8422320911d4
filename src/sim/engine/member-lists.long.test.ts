import { expect, test, vi } from 'vitest';
import { openTrial } from '../../lab/designs/trial.ts';
import { hashText, type Membership, type MemberView, type Status } from '../../core/index.ts';
import type { Checker } from '../checkers/checker.ts';
import { MemberLists } from './member-lists.ts';

function membership(...statuses: readonly Status[]): Membership {
  const members = (): MemberView[] =>
    statuses.map((status, peer) => ({ name: `n${peer}`, peer, start: 1, counter: 0, status }));
  return { members, membersHash: hashText(statuses.join()), checksum: () => 0 };
}

test('nodes of one cluster with equal lists share an array', () => {
  const lists = new MemberLists();
  const first = lists.read('c', membership('alive', 'dead'));
  expect(lists.read('c', membership('alive', 'dead'))).toBe(first);
  expect(lists.read('c', membership('alive', 'left'))).not.toEqual(first);
  expect(lists.read('other', membership('alive', 'dead'))).not.toBe(first);
  lists.release();
  expect(lists.read('c', membership('alive', 'dead'))).toBe(first);
});

test('a list is read once for all nodes that have it, and released when none does', () => {
  const lists = new MemberLists();
  const protocol = membership('alive', 'dead');
  const members = vi.spyOn(protocol, 'members');
  for (let node = 0; node < 3; node++) lists.read('c', protocol);
  expect(members).toHaveBeenCalledTimes(1);
  lists.release();
  lists.release();
  lists.read('c', protocol);
  expect(members).toHaveBeenCalledTimes(2);
});

test.each(['hearsay', 'heartbeat'] as const)('checkers of %s see each change', (design) => {
  const trial = openTrial({ design, nodes: 8, seed: 1, start: 'seeded', loss: 0.1 });
  const seen = new Set<string>();
  const comparison: Checker = {
    name: 'comparison',
    observe({ nodes }) {
      for (const [i, node] of nodes.entries()) {
        const members = [...trial.members(i)];
        expect(node.members()).toEqual(members);
        seen.add(members.map(({ status }) => status).join());
      }
    },
  };
  trial.check(comparison);
  trial.at(20_000, () => trial.apply({ type: 'crash', node: 'node-3' }));
  trial.at(60_000, () => trial.apply({ type: 'restart', node: 'node-3' }));
  trial.runUntil(90_000);
  expect(seen.size).toBeGreaterThan(3);
});
