/** Combinations of faults and commands for branches that single random faults hardly reach. */
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { restartOf } from './node-faults.ts';
import type { FaultGenerator, ScenarioChoices } from '../../basics/scenario-choices.ts';

export interface RareFault {
  /** Fraction of all scenarios, 0 … 1. */
  readonly share: number;
  readonly generate: FaultGenerator;
}

/** Chosen so that 2,000 seeds reach each coverage mark at least a hundred times. */
export const RARE_FAULTS: readonly RareFault[] = [
  { share: 0.6, generate: longAbsence },
  { share: 0.5, generate: nearAbsence },
  { share: 0.5, generate: seedsRestart },
  { share: 0.2, generate: lostPublisher },
  { share: 0.02, generate: outrunPublisher },
  { share: 0.5, generate: lostDelegates },
  { share: 0.25, generate: unconfirmedWrite },
  { share: 0.2, generate: manyKeys },
  { share: 0.22, generate: manyDeletions },
  { share: 0.2, generate: lostAuthor },
];

/**
 * A node is offline for longer than tombstones are kept, while others delete entries that it has.
 * Other nodes then have a complete map.
 */
function longAbsence(choices: ScenarioChoices): readonly ScenarioFault[] {
  return absence(choices, ABSENT_MS_MIN, ABSENT_MS_MORE);
}

/** A node is offline for almost as long as tombstones are kept. */
function nearAbsence(choices: ScenarioChoices): readonly ScenarioFault[] {
  return absence(choices, NEARLY_MS_MIN, NEARLY_MS_MORE);
}

function absence(
  choices: ScenarioChoices,
  awayMs: number,
  moreMs: number,
): readonly ScenarioFault[] {
  const atMs = choices.fromMs + choices.between(3_000, 10_000);
  const leastMs = atMs + awayMs;
  const [node, other] = choices.pickSome(choices.names, 2);
  if (leastMs > choices.untilMs || node === undefined || other === undefined) return [];
  // Seeds must stay, because joining nodes look for them.
  if (!choices.mayMove(node)) return [];
  const untilMs = choices.between(leastMs, Math.min(choices.untilMs, leastMs + moreMs));
  const keys = Array.from({ length: choices.between(2, 5) }, (_, i) => `a${i}`);
  const faults: ScenarioFault[] = [];
  const writes = (by: string, command: string, fromMs: number, toMs: number): void => {
    // One key is not deleted. It must still exist at the end.
    for (const key of command.endsWith('delete') ? keys.slice(1) : keys) {
      const argument = command.endsWith('set') ? `${key}=${by}` : key;
      const writtenMs = choices.between(fromMs, toMs);
      faults.push({ atMs: writtenMs, type: 'command', node: by, command, argument });
    }
  };
  writes(choices.pick([node, other]), 'map-set', choices.fromMs, atMs - 1_000);
  writes(other, 'map-delete', atMs + 1, atMs + awayMs / 2);
  // The node can send its last deletion only after its return.
  const lastMs = atMs - choices.between(1, 100);
  if (choices.chance(0.7)) {
    faults.push({ atMs: lastMs, type: 'command', node, command: 'map-delete', argument: 'last' });
  }
  return [...faults, ...takeOffline(choices, node, atMs, untilMs)];
}

function takeOffline(
  choices: ScenarioChoices,
  node: string,
  atMs: number,
  untilMs: number,
): ScenarioFault[] {
  const name = `absence of ${node}`;
  switch (choices.below(3)) {
    case 0:
      return [
        { atMs, type: 'crash', node },
        { atMs: untilMs, type: 'restart', node, saved: 'kept' },
      ];
    case 1:
      return [
        { atMs, type: 'partition', groups: [[node]], name },
        { atMs: untilMs, type: 'heal', name },
      ];
    default:
      return [
        { atMs, type: 'pause', node },
        { atMs: untilMs, type: 'resume', node },
      ];
  }
}

/**
 * All seeds restart again and again with clocks behind, and learn their earlier generations from
 * members.
 */
function seedsRestart(choices: ScenarioChoices): readonly ScenarioFault[] {
  const seeds = choices.names.filter((name) => !choices.mayMove(name));
  if (seeds.length < 2 || seeds.length === choices.names.length) return [];
  const atMs = choices.between(choices.fromMs, choices.untilMs - RETURNS_MS_MAX);
  const everyMs = choices.between(1_200, 3_000);
  return seeds.flatMap((node): ScenarioFault[] => [
    { atMs: atMs + 1, type: 'wall-jump', node, byMs: -BEHIND_MS },
    ...[0, 1, 2, 3, 4].map((i): ScenarioFault => {
      const laterMs = atMs + i * everyMs + choices.below(500);
      return { atMs: i === 0 ? atMs : laterMs, type: 'restart', node, saved: 'wiped' };
    }),
  ]);
}

/** The publisher loses packets and then fails, so that no node has all events. */
function lostPublisher(choices: ScenarioChoices): readonly ScenarioFault[] {
  const node = choices.pickNode();
  const atMs = choices.between(choices.fromMs, choices.untilMs - BURST_MS_MAX);
  const count = choices.between(3, 15);
  const everyMs = choices.between(1, 60);
  const goneMs = atMs + count * everyMs + choices.between(1, 60);
  const many = { type: 'command', node, command: 'publish-many', argument: '1100' } as const;
  const isMany = choices.names.length <= FEW && choices.chance(0.7);
  const events = Array.from({ length: count }, (_, i): ScenarioFault => {
    if (i === 0 && isMany) return { atMs, ...many };
    const argument = `=${i}*${choices.pick([1, 100, 1000])}`;
    return { atMs: atMs + i * everyMs, type: 'command', node, command: 'publish', argument };
  });
  return [
    { atMs, type: 'loss', node, loss: choices.between(40, 90) / 100 },
    ...events,
    { atMs: goneMs, type: 'power-off', node },
    { atMs: goneMs, type: 'loss', node, loss: 0 },
    {
      atMs: choices.between(goneMs, choices.restartDeadline(node, goneMs)),
      ...restartOf(choices, node),
    },
  ];
}

/**
 * Publishes more events than nodes keep while one of them is cut off, and faster than links send.
 */
function outrunPublisher(choices: ScenarioChoices): readonly ScenarioFault[] {
  if (choices.names.length < 2 || choices.names.length > FEW) return [];
  const [node, away] = choices.pickSome(choices.names, 2) as [string, string];
  const name = `outrun ${away}`;
  const atMs = choices.between(choices.fromMs, choices.untilMs - OUTRUN_MS);
  // Logs keep the small events as packs, but not all of the large ones.
  const argument = choices.pick(['1100', '100*25000']);
  const bursts = Array.from({ length: OUTRUN_BURSTS }, (_, i): ScenarioFault => {
    const laterMs = atMs + 10 + i * OUTRUN_EVERY_MS;
    return { atMs: laterMs, type: 'command', node, command: 'publish-many', argument };
  });
  return [
    { atMs, type: 'partition', groups: [[away]], name },
    ...bursts,
    { atMs: atMs + OUTRUN_MS, type: 'heal', name },
  ];
}

/** Members that should forward a query fail at the same time. */
function lostDelegates(choices: ScenarioChoices): readonly ScenarioFault[] {
  if (choices.names.length < DELEGATED) return [];
  const [asker, ...others] = choices.pickSome(choices.names, choices.names.length) as [string];
  const lost = others.slice(0, Math.ceil(others.length / 3));
  const [atMs, untilMs] = choices.randomSpan(SPAN_MS_MAX);
  const type = choices.pick(['power-off', 'crash', 'pause'] as const);
  const asks = Array.from({ length: 2 }, (): ScenarioFault => {
    const argument = `${choices.between(2_000, 10_000)}`;
    const askedMs = atMs + choices.below(500);
    return { atMs: askedMs, type: 'command', node: asker, command: 'query', argument };
  });
  const outages = lost.flatMap((node): ScenarioFault[] => [
    { atMs, type, node },
    { atMs: untilMs, ...(type === 'pause' ? { type: 'resume', node } : restartOf(choices, node)) },
  ]);
  return [...outages, ...asks];
}

/** A restarted node cannot sync, but wants to write to the map. */
function unconfirmedWrite(choices: ScenarioChoices): readonly ScenarioFault[] {
  const node = choices.pickNode();
  const atMs = choices.between(choices.fromMs, choices.untilMs - UNCONFIRMED_MS_MAX);
  const cutOffMs = atMs + choices.between(2_000, 5_000);
  const writtenMs = cutOffMs + choices.between(10, 500);
  return [
    { atMs, ...restartOf(choices, node) },
    { atMs: cutOffMs, type: 'loss', node, loss: 1 },
    { atMs: writtenMs, type: 'command', node, command: 'map-set', argument: 'k0=unheard' },
    { atMs: cutOffMs + choices.between(5_000, 9_000), type: 'loss', node, loss: 0 },
  ];
}

/** Both sides of a partition write more keys than the symbols of one sync can tell. */
function manyKeys(choices: ScenarioChoices): readonly ScenarioFault[] {
  if (choices.names.length < 2 || choices.names.length > FEW) return [];
  const [node, other] = choices.pickSome(choices.names, 2) as [string, string];
  const name = `many keys of ${node}`;
  const [atMs, untilMs] = choices.randomSpan(SPAN_MS_MAX);
  const command = choices.pick(['map-fill', 'fill']);
  const bytes = choices.pick([1, 500]);
  const fills = [node, other].map((by, i): ScenarioFault => {
    const argument = `${'fg'[i]!}=${choices.between(bytes === 1 ? 120 : 260, 300)}*${bytes}`;
    const writtenMs = choices.between(atMs, untilMs);
    return { atMs: writtenMs, type: 'command', node: by, command, argument };
  });
  return [
    { atMs, type: 'partition', groups: [[node]], name },
    ...fills,
    { atMs: untilMs, type: 'heal', name },
  ];
}

/** The tombstones expire one after the other while nodes sync. */
function manyDeletions(choices: ScenarioChoices): readonly ScenarioFault[] {
  const node = choices.pickNode();
  const everyMs = choices.between(100, 250);
  const atMs = choices.between(choices.fromMs, choices.untilMs - DELETIONS * everyMs);
  return Array.from({ length: DELETIONS }, (_, i) => ({
    atMs: atMs + i * everyMs,
    type: 'command',
    node,
    command: 'map-delete',
    argument: `d${i}`,
  }));
}

/**
 * The author writes more large values than are fetched at once, and fails before all nodes have
 * them.
 */
function lostAuthor(choices: ScenarioChoices): readonly ScenarioFault[] {
  const node = choices.pickNode();
  const atMs = choices.between(choices.fromMs, choices.untilMs - BURST_MS_MAX);
  const command = choices.pick(['set-large', 'set-large', 'map-set-large']);
  const count = choices.between(5, 8);
  const goneMs = atMs + choices.between(100, 400);
  const writes = Array.from({ length: count }, (_, i): ScenarioFault => {
    const argument = `w${i}=${100 + i}*${choices.between(66_000, 80_000)}`;
    return { atMs: atMs + choices.below(100), type: 'command', node, command, argument };
  });
  const type = choices.pick(['power-off', 'crash', 'pause'] as const);
  const latestMs = choices.restartDeadline(node, goneMs);
  const backMs = choices.between(Math.min(goneMs + STALLED_MS, latestMs), latestMs);
  return [
    // The low bandwidth lets the entries arrive before the values.
    { atMs, type: 'bandwidth', node, bitsPerSecond: 200_000 },
    ...writes,
    { atMs: goneMs, type: 'bandwidth', node, bitsPerSecond: 0 },
    { atMs: goneMs, type, node },
    { atMs: backMs, ...(type === 'pause' ? { type: 'resume', node } : restartOf(choices, node)) },
  ];
}

/** Three quarters of the minimum time for which tombstones are kept. */
const NEARLY_MS_MIN = 52_000;
const NEARLY_MS_MORE = 20_000;
/** Longer than most random scenarios keep tombstones. Other nodes have a complete map by then. */
const ABSENT_MS_MIN = 130_000;
const ABSENT_MS_MORE = 40_000;
const BURST_MS_MAX = 2_000;
/** About 38 MB of large events. Their publisher keeps 32 MiB. */
const OUTRUN_BURSTS = 8;
const OUTRUN_EVERY_MS = 1_500;
const OUTRUN_MS = 14_000;
/** With this many members some must forward queries, because the first node sends eight copies. */
const DELEGATED = 12;
/** Longer than the restarts take, so that each generation would be older than the last. */
const BEHIND_MS = 10_000;
const RETURNS_MS_MAX = 13_000;
const DELETIONS = 60;
/** Longer than a fetch waits for a missing value. */
const STALLED_MS = 20_000;
const UNCONFIRMED_MS_MAX = 14_000;
/** Short compared to the time for which tombstones are kept. */
const SPAN_MS_MAX = 30_000;
/** Limits the time that a scenario with much data takes. */
const FEW = 8;
