/** Scenarios in which many members are lost at once, and more happens while they're counted. */
import { Xoshiro128 } from '../../../core/index.ts';
import { nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault, ScenarioNode } from '../../../sim/scenario/scenario.ts';
import { addressOf } from '../../../sim/simulation.ts';
import { Choices } from '../../basics/scenario-choices.ts';
import { burstWrites } from './burst-writes.ts';
import type { OverloadPlace } from './overloads.ts';

interface Outage {
  readonly choices: Choices;
  readonly lost: readonly string[];
  /** The members that no fault has touched yet. The first two, which are seeds, aren't in it. */
  readonly spare: string[];
  readonly newcomers: ScenarioNode[];
  readonly isPartition: boolean;
}

/** Something that happens during the outage. */
type Interlude = (outage: Outage, atMs: number) => ScenarioFault[];

export function outages(
  seed: number,
  size: number | undefined,
): Omit<Scenario, 'version' | 'build' | 'seed' | 'design'> {
  const choices = new Choices(new Xoshiro128(seed, 'outages'));
  const all = Array.from({ length: size ?? choices.between(36, 72) }, (_, i) => `n${i}`);
  const spare = choices.pickSome(all.slice(SEEDS), all.length);
  const lost = spare.splice(0, choices.between(LOST_MIN, spare.length));
  const outage: Outage = { choices, lost, spare, newcomers: [], isPartition: choices.chance(0.5) };
  const interludes = choices
    .pickSome(INTERLUDES, choices.below(4))
    .flatMap((interlude) => interlude(outage, FROM_MS + choices.below(choices.pick(WITHIN_MS))));
  const writes = choices.chance(0.5) ? burstWrites(choices, all, choices.below(2 * FROM_MS)) : [];
  const faults = [...begin(outage), ...interludes, ...writes];
  const zones = choices.chance(0.2) ? choices.between(2, 3) : 0;
  // A member with this option takes no part in a census, like one of an older release.
  const abstainer = choices.chance(0.1) ? choices.pick(all) : undefined;
  const nodes = all.map((name, i): ScenarioNode => {
    const zone = zones > 0 && { zones: true, tags: { zone: `z${i % zones}` } };
    return { name, address: addressOf(i), config: { ...zone, adaptivePace: name !== abstainer } };
  });
  return {
    config: {
      seeds: all.slice(0, SEEDS).map((_, i) => addressOf(i)),
      lostAfterMs: choices.pick([0, 0, 0, 2000, 5000]),
      accusers: choices.pick([1, 1, 1, 4]),
    },
    start: 'converged',
    nodes: [...nodes, ...outage.newcomers],
    network: {
      latency: { type: 'uniform', minMs: 0.2, maxMs: choices.pick([2, 2, 10, 100]) },
      loss: choices.pick([0, 0, 0.01, 0.05]),
    },
    faults: faults.sort((a, b) => a.atMs - b.atMs),
    untilMs: CALM_MS + BOUND_MS + AFTER_MS,
    checks: [
      { type: 'convergence', boundMs: BOUND_MS, counters: true },
      { type: 'completeness', boundMs: BOUND_MS },
      { type: 'accuracy', graceMs: BOUND_MS },
      { type: 'no-false-failure' },
      ...(writes.length > 0 ? [DATA_CHECK] : []),
    ],
  };
}

export function outagePlace(scenario: Scenario): OverloadPlace {
  const names = nodesOf(scenario).map(({ name }) => name);
  return { names, central: names.slice(0, SEEDS), momentsMs: [FROM_MS], span: [0, CALM_MS] };
}

function begin({ choices, isPartition, lost }: Outage): ScenarioFault[] {
  if (!isPartition) {
    const withinMs = choices.pick([1, 1, 3000]);
    return lost.map((node) => ({
      atMs: FROM_MS + choices.below(withinMs),
      type: 'power-off',
      node,
    }));
  }
  return [
    { atMs: FROM_MS, type: 'partition', groups: [lost] },
    { atMs: CALM_MS, type: 'heal' },
  ];
}

/** The partition heals, or the machines boot again. */
const recovery: Interlude = ({ isPartition, lost }, atMs) =>
  isPartition
    ? [{ atMs, type: 'heal' }]
    : lost.map((node) => ({ atMs: atMs + 3000, type: 'restart', node }));

const secondOutage: Interlude = (outage, atMs) =>
  take(outage, 20).map((node) => ({ atMs, type: 'power-off', node }));

const crashes: Interlude = (outage, atMs) =>
  take(outage, 10).map((node) => ({ atMs, type: 'crash', node }));

const leaves: Interlude = (outage, atMs) =>
  take(outage, 10).map((node) => ({ atMs, type: 'command', node, command: 'leave' }));

/** Some sleep through the whole census, and some from before its start. */
const pauses: Interlude = (outage, atMs) => {
  const fromMs = outage.choices.pick([atMs, FROM_MS - 1]);
  const toMs = fromMs + outage.choices.between(500, 15_000);
  return take(outage, 20).flatMap((node): ScenarioFault[] => [
    { atMs: fromMs, type: 'pause', node },
    { atMs: toMs, type: 'resume', node },
  ]);
};

const joins: Interlude = ({ choices, newcomers }, atMs) => {
  for (let i = choices.between(1, 20); i > 0; i--)
    newcomers.push({
      name: `new${i}`,
      address: addressOf(1000 + i),
      atMs: atMs + choices.below(500),
    });
  return [];
};

/** Takes up to this many of the spare members, if there are any. */
function take({ choices, spare }: Outage, countMax: number): string[] {
  return spare.splice(0, choices.between(1, countMax));
}

const INTERLUDES = [recovery, secondOutage, crashes, leaves, pauses, joins];
const SEEDS = 2;
/** Fewer start no census. */
const LOST_MIN = 8;
/** By then every member is watched. */
const FROM_MS = 4000;
/** Until the absent are suspects; until they are dead; and while the result is kept. */
const WITHIN_MS = [4000, 12_000, 20_000];
/** All faults have ended by then. */
const CALM_MS = 40_000;
/** The longest suspicion, which a node that has missed the census may need. */
const BOUND_MS = 50_000;
const AFTER_MS = 2000;
const DATA_CHECK = { type: 'data', boundMs: BOUND_MS, rememberedMs: 86_400_000 } as const;
