/** The member list equals the merge of all updates by `merge-order.ts`, in any order. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compareUpdates } from '../members/merge-order.ts';
import { equalAccusations, mergeAccusations } from '../members/accusation.ts';
import type { MemberUpdate } from '../members/member-info.ts';
import type { Status } from '../../core/index.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

const NAMES = ['b', 'c'] as const;
const STATUSES: readonly Status[] = ['alive', 'suspect', 'dead', 'left', 'evicted'];
const HOLDERS = ['x', 'y', 'z', 'x:refused', 'y:gone', 'v', 'w'] as const;
/** K + 1 by default. */
const ACCUSERS_MAX = 4;

interface Told {
  readonly name: (typeof NAMES)[number];
  /** Instances in ascending order, each with its own nodeId and generation. */
  readonly life: number;
  readonly counter: number;
  readonly status: Status;
  readonly accusers: readonly string[];
  readonly ageMs: number;
}

const told: fc.Arbitrary<Told> = fc.record({
  name: fc.constantFrom(...NAMES),
  life: fc.integer({ min: 0, max: 2 }),
  counter: fc.integer({ min: 0, max: 3 }),
  status: fc.constantFrom(...STATUSES),
  accusers: fc.uniqueArray(fc.constantFrom(...HOLDERS), {
    minLength: 1,
    maxLength: ACCUSERS_MAX,
    selector: (one) => one.split(':')[0],
  }),
  ageMs: fc.integer({ min: 0, max: 1000 }),
});

function newsOf(
  world: IsolatedNode,
  { name, life, counter, status, accusers, ageMs }: Told,
): MemberUpdate {
  const peer = world.book.peer(`10.9.${life}.1:7946`, `${name}${life}`.padStart(16, '0'));
  const change = { peer, start: 1_650_000_000_000 + life, counter };
  if (status === 'suspect') return world.suspicion(name, accusers, change);
  const hasAge = status !== 'alive';
  return { ...world.update(name, status, change), ageMs: hasAge ? ageMs : 0 };
}

/** The winning update. Equal updates merge their accusers and keep the greater age. */
function merge(a: MemberUpdate, b: MemberUpdate): MemberUpdate {
  const order = compareUpdates(a.info, a.status, b.info, b.status);
  if (order !== 0) return order > 0 ? a : b;
  const accusers = mergeAccusations(a.accusers, b.accusers, ACCUSERS_MAX);
  return { ...a, accusers, ageMs: Math.max(a.ageMs, b.ageMs) };
}

test('updates in any order and number lead to the same member list', async () => {
  const lists = fc.array(told, { minLength: 1, maxLength: 12 });
  const orders = fc.array(fc.nat(), { maxLength: 24 });
  await fc.assert(
    fc.property(lists, orders, (list, order) => {
      const world = new IsolatedNode().startAmong('x', 'y', 'z');
      const all = list.map((one) => newsOf(world, one));
      const heard = [...order.map((at) => all[at % all.length]!), ...all];
      for (const news of heard) world.gossip('x', news);
      world.clearEffects();
      world.receive('x', { type: 'sync', checksum: world.node.checksum() ^ 1 });
      for (const name of NAMES) {
        const about = all.filter(({ info }) => info.name === name);
        if (about.length === 0) continue;
        const merged = about.reduce(merge);
        const [believed] = world.updatesSent(name); // In the reply to the push-pull.
        expect(believed?.info).toMatchObject({ ...merged.info, slot: believed?.info.slot });
        expect([believed?.status, believed?.ageMs]).toEqual([merged.status, merged.ageMs]);
        if (merged.status !== 'suspect') continue; // Dead members have no accusers.
        expect(equalAccusations(believed!.accusers, merged.accusers)).toBe(true);
      }
    }),
    { numRuns: 500 },
  );
});
