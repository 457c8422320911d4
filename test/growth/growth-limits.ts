/**
 * A member's load must not grow with the cluster, except for the reasons listed here. The table in
 * docs/contributing/protocol.md says the same.
 */
import { expect } from 'vitest';
import { measure, type Cost, type Costs, type Setup, type Situation } from './growth-meter.ts';

/** The factor by which a cost may grow while the cluster grows fourfold. */
const CONSTANT = 1.25;
const SUBLINEAR = 3;
const LINEAR = 4.5;

interface Growth {
  readonly because: string;
  readonly when: (setup: Setup, situation: Situation, cost: keyof Cost) => boolean;
  readonly factor: number;
}

const GROWS: readonly Growth[] = [
  {
    because: 'every member must learn about every other one',
    when: (_, situation, cost) => situation === 'mass start' && cost === 'bytes',
    factor: LINEAR,
  },
  {
    because: 'with no ready seed, each member asks up to 64, and each sends its member list',
    when: ({ discovery }, situation) => situation === 'mass start' && discovery !== 'seeds',
    factor: 2.5 * LINEAR,
  },
  {
    because: 'every member probes, and hears about, each member on the other side',
    when: (_, situation) => situation === 'partition',
    factor: 1.2 * LINEAR,
  },
  {
    because: 'above 32 members, writes travel by gossip, which repeats each one log N times',
    when: ({ feature }, _, cost) => feature === 'state' && cost !== 'connections',
    factor: SUBLINEAR,
  },
  {
    because: 'up to 32 members, a writer connects to all others',
    when: ({ feature }, situation) => feature === 'state' && situation === 'mass start',
    factor: LINEAR,
  },
  {
    because: 'opening a cache is announced to every member',
    when: ({ feature }, situation) => feature === 'cache' && situation === 'mass start',
    factor: LINEAR,
  },
  {
    because: 'a sync carries one byte for each member',
    when: ({ feature }, _, cost) => feature === 'cache' && cost === 'bytes',
    factor: SUBLINEAR,
  },
];

export const SETUPS: readonly Setup[] = [
  { feature: 'none', discovery: 'seeds' },
  { feature: 'state', discovery: 'seeds' },
  { feature: 'topics', discovery: 'seeds' },
  { feature: 'cache', discovery: 'seeds' },
  { feature: 'singleton', discovery: 'dns' },
  { feature: 'singleton', discovery: 'table' },
  { feature: 'singleton', discovery: 'referee' },
];

/** True if a partition of 128 members takes minutes to simulate, so only the full tier has it. */
export function isSlowToSplit({ feature }: Setup): boolean {
  return feature === 'cache' || feature === 'singleton';
}

export async function expectLimitedGrowth(setup: Setup, splitsLargest: boolean): Promise<void> {
  const [small, medium] = [await measure(setup, 8), await measure(setup, 32)];
  const large = await measure(setup, 128, splitsLargest);
  expect(excesses(setup, medium, [small])).toEqual([]);
  // Several features change their method between 8 and 32 members, so either may cost more.
  expect(excesses(setup, large, [small, medium])).toEqual([]);
}

function excesses(setup: Setup, larger: Costs, bases: Costs[]): string[] {
  return (Object.entries(larger) as [Situation, Cost][]).flatMap(([situation, costs]) =>
    (Object.entries(costs) as [keyof Cost, number][]).flatMap(([cost, count]) => {
      const reasons = GROWS.filter(({ when }) => when(setup, situation, cost));
      const factor = Math.max(CONSTANT, ...reasons.map((each) => each.factor));
      const limit = factor * Math.max(...bases.map((base) => base[situation]![cost]));
      return count <= limit ? [] : [`${situation}: ${count} ${cost}, above ${limit}`];
    }),
  );
}
