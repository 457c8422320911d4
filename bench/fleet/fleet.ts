/** Whole fleets from their start through failures, next to the simulator's prediction. */
import { IDLE_MS } from '../../src/core/transport/connection-rules.ts';
import { canCreateNamespaces } from '../../test/kernel/namespace.ts';
import { inTurn, rounded, usableSystems } from '../load/rounds.ts';
import type { SystemName } from '../load/systems/client.ts';
import { fullTitleOf, SYSTEMS } from '../load/systems/systems.ts';
import { seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { agentFleetOf } from './agent-fleets.ts';
import { PackedFleet } from './packed-fleet.ts';
import { PACKED_PROCESSES, START_SPREAD_MS } from './packed-member.ts';
import { EVENTS, PHASES, runPhases, runWithRestarts } from './phases.ts';
import type { Phase, PhaseName, Phases, Schedule } from './phases.ts';
import type { ProcessFleet } from './process-fleet.ts';
import { SimulatedFleet } from './simulated-fleet.ts';
import { TAG_BYTES } from './views.ts';
import { WorldFleet } from './world-fleet.ts';

interface Group {
  readonly systems: readonly SystemName[];
  readonly size: number;
  readonly rounds: number;
  /** Number of simulated runs. */
  readonly seeds: number;
  readonly hasAgents: boolean;
  readonly schedule: Schedule;
}

/** One process per member: hearsay without and with `lostAfterMs`, the last release and Serf. */
export function fleet(options: BenchOptions): AsyncIterable<Measurement> {
  const { quick, members, rounds = quick ? 1 : 3 } = options;
  return compare(options, {
    systems: ['hearsay', 'hearsay-lost', 'released', 'serf'],
    size: members?.[0] ?? (quick ? 8 : 40),
    rounds,
    seeds: quick ? 1 : 9,
    hasAgents: true,
    schedule: scheduleOf(options, AGENT_PHASES, 60_000, 120),
  });
}

/** Many members with tags in a few processes: hearsay, the last release and memberlist. */
export function packedFleet(options: BenchOptions): AsyncIterable<Measurement> {
  const { quick, members, rounds = 1 } = options;
  return compare(options, {
    systems: ['hearsay', 'released', 'memberlist', 'memberlist-uncompressed'],
    size: members?.[0] ?? (quick ? 20 : 100),
    rounds,
    seeds: 1,
    hasAgents: false,
    schedule: packedScheduleOf(options),
  });
}

/** The same with 400 members, which overload two cores, and only memberlist's cheaper setting. */
export function packedFleet400(options: BenchOptions): AsyncIterable<Measurement> {
  const { quick, members = [quick ? 40 : 400], systems = LARGE_SYSTEMS } = options;
  return packedFleet({ ...options, members, systems, seconds: options.seconds ?? 120 });
}

/** Only the start. */
export function packedFleet1000(options: BenchOptions): AsyncIterable<Measurement> {
  const { quick, members = [quick ? 100 : 1000], phases = ['start'], seconds: limit } = options;
  return packedFleet400({ ...options, members, phases, seconds: limit ?? 300 });
}

export function packedScheduleOf(options: BenchOptions): Schedule {
  return scheduleOf(options, PACKED_PHASES, 25_000, 90);
}

const LARGE_SYSTEMS: readonly SystemName[] = ['hearsay', 'memberlist-uncompressed'];
const { tags, offers, ...AGENT_PHASES } = PHASES;
const PACKED_PHASES = {
  idle: 'idle',
  partition: 'partition',
  merge: 'merge',
  tags,
  offers,
} as const;
/** The connections of the start have closed by then, and the members are no longer new. */
const WARM_UP_MS_MIN = IDLE_MS + 10_000;

/** @param idleMs must cover Serf's full syncs, which come every 30 to 60 s */
function scheduleOf(
  { quick, phases: chosen, seconds: limit }: BenchOptions,
  offered: Readonly<Record<string, PhaseName>>,
  idleMs: number,
  limitSeconds: number,
): Schedule {
  const phases = (chosen ?? Object.keys(offered)).flatMap((flag) => offered[flag] ?? []);
  const limitMs = 1000 * (limit ?? limitSeconds);
  if (quick) return { phases, warmUpMs: 1000, idleMs: 3000, limitMs };
  return { phases, warmUpMs: Math.max(WARM_UP_MS_MIN, idleMs), idleMs, limitMs };
}

const SIMULATED: ReadonlySet<SystemName> = new Set(['hearsay', 'hearsay-lost', 'serf']);

interface Column {
  readonly title: string;
  readonly isSimulated: boolean;
  readonly runs: Phases[];
}

async function* compare(options: BenchOptions, group: Group): AsyncIterable<Measurement> {
  const { size, rounds, hasAgents, schedule } = group;
  const systems = yield* usableSystems(options, group.systems);
  const results = new Map(systems.map((system) => [system, [] as Phases[]]));
  for (let round = 0; round < rounds; round++)
    for (const system of inTurn(systems, round))
      results.get(system)!.push(await runReal(system, group));
  const columns: Column[] = [];
  for (const [system, runs] of results) {
    columns.push({ title: fullTitleOf(system), isSimulated: false, runs });
    if (SIMULATED.has(system)) columns.push(await simulate(system, group));
  }
  const members = hasAgents
    ? `${size} daemons`
    : `${size} members (${TAG_BYTES} B of tags each) in ${PACKED_PROCESSES} processes ` +
      `and a seed, started within ${START_SPREAD_MS / 1000} s`;
  const on = `${members}, ${rounds} round${rounds === 1 ? '' : 's'}`;
  for (const row of ROWS) {
    const cells = columns.map((column) => [column.title, cellOf(row, column, schedule)]);
    if (cells.every(([, cell]) => cell === '–')) continue;
    const measured = cells.map((cell) => cell.join(': ')).join('; ');
    yield { what: `${row.phase}: ${row.title}`, on, measured, target: '–' };
  }
}

export function runReal(
  system: SystemName,
  { size, hasAgents, schedule }: Pick<Group, 'size' | 'hasAgents' | 'schedule'>,
): Promise<Phases> {
  if (!canCreateNamespaces()) throw new Error('this group needs Linux and root');
  return runWithRestarts(schedule, (rest) => {
    process.stderr.write(`  running ${fullTitleOf(system)} with ${size} members …\n`);
    return runOnce(hasAgents ? agentFleetOf(system, size) : new PackedFleet(size, system), rest);
  });
}

export function simulatePacked(size: number, seed: number, schedule: Schedule): Promise<Phases> {
  return runWithRestarts(schedule, (rest) => runPhases(new WorldFleet(size, seed), rest));
}

async function runOnce(real: ProcessFleet, schedule: Schedule): Promise<Phases> {
  try {
    await real.open();
    return await runPhases(real, schedule, (name, { ms, cpuMs, unfinished }) => {
      const rest = unfinished === 0 ? '' : `, ${unfinished} members not finished`;
      process.stderr.write(`    ${name}: ${seconds(ms)}, ${seconds(cpuMs)} of CPU time${rest}\n`);
    });
  } finally {
    await real.close();
  }
}

async function simulate(system: SystemName, group: Group): Promise<Column> {
  const { size, seeds, hasAgents, schedule } = group;
  process.stderr.write(`  simulating ${SYSTEMS[system].title} …\n`);
  const runs: Phases[] = [];
  for (let seed = 1; seed <= seeds; seed++)
    runs.push(
      hasAgents
        ? await runWithRestarts(schedule, (rest) =>
            runPhases(new SimulatedFleet(system, size, seed), rest),
          )
        : await simulatePacked(size, seed, schedule),
    );
  return { title: `${SYSTEMS[system].title}, predicted`, isSimulated: true, runs };
}

interface Row {
  readonly phase: PhaseName;
  readonly title: string;
  readonly figureOf: (phase: Phase) => number;
  readonly isPredicted?: boolean;
  /** True for a time that is only known if the phase has finished. */
  readonly isDuration?: boolean;
  /** True if the figure is known even though the phase hasn't finished. */
  readonly isFinal?: (phase: Phase) => boolean;
}

const ROWS: readonly Row[] = [
  ...changeRows('start', 'until all list each other'),
  {
    phase: 'start',
    title: 'traffic of the seed, kB',
    figureOf: (p) => (p.seed?.bytes ?? NaN) / 1000,
  },
  {
    phase: 'start',
    title: 'peak memory of the seed, MB',
    figureOf: (p) => (p.seed?.peakBytes ?? NaN) / 1e6,
  },
  {
    phase: 'idle',
    title: 'CPU time per second, ms',
    figureOf: (p) => (1000 * p.cpuMs) / p.ms,
    isPredicted: true,
  },
  { phase: 'idle', title: 'memory (RSS) per member, MB', figureOf: (p) => p.rssBytes / 1e6 },
  { phase: 'idle', title: 'private memory per member, MB', figureOf: (p) => p.privateBytes / 1e6 },
  {
    phase: 'idle',
    title: 'traffic per member, B/s',
    figureOf: (p) => (1000 * p.bytes) / p.ms,
    isPredicted: true,
  },
  {
    phase: 'event',
    title: 'until all have it, ms',
    figureOf: (p) => p.ms,
    isPredicted: true,
    isDuration: true,
  },
  { phase: 'event', title: 'CPU time, ms', figureOf: (p) => p.cpuMs / EVENTS },
  { phase: 'event', title: 'traffic per member, kB', figureOf: (p) => p.bytes / EVENTS / 1000 },
  ...changeRows('crash', 'until all know'),
  ...changeRows('freeze', 'until all know'),
  ...changeRows('lost machine', 'until all know'),
  ...changeRows('partition', 'until all list only their side'),
  ...changeRows('merge', 'until all list each other'),
  ...changeRows('tag change', 'until all have every new tag'),
  ...changeRows('offers', 'until all know every offer'),
];

function changeRows(phase: PhaseName, goal: string): Row[] {
  const isPredicted = true;
  return [
    { phase, title: `${goal}, s`, figureOf: (p) => p.ms / 1000, isPredicted, isDuration: true },
    // A single missed update can keep one list wrong until the next periodic push-pull.
    {
      phase,
      title: '99% of changes known, s',
      figureOf: (p) => (p.mostMs ?? p.ms) / 1000,
      isPredicted,
      isFinal: (p) => p.mostMs !== undefined,
    },
    { phase, title: 'CPU time, s', figureOf: (p) => p.cpuMs / 1000, isPredicted },
    {
      phase,
      title: 'CPU time until 99% known, s',
      figureOf: (p) => p.mostCpuMs! / 1000,
      isPredicted,
      isFinal: (p) => p.mostMs !== undefined,
    },
    // Above about 70%, the times show what computing costs, and not how fast the protocol is.
    {
      phase,
      title: 'cores busy, %',
      figureOf: (p) => Math.round(100 * p.busyShare!),
      isPredicted,
      isFinal: () => true,
    },
    { phase, title: 'traffic per member, kB', figureOf: (p) => p.bytes / 1000 },
    { phase, title: 'false failure events', figureOf: (p) => p.falseFailures, isFinal: () => true },
  ];
}

/** The median run, or the worse of the middle two. Its time is missing if it didn't finish. */
function cellOf(row: Row, { runs, isSimulated }: Column, { limitMs }: Schedule): string {
  const phases = runs.flatMap((phases) => phases[row.phase] ?? []);
  const middle = phases.toSorted((a, b) => row.figureOf(a) - row.figureOf(b))[phases.length >> 1];
  if (middle === undefined || (isSimulated && row.isPredicted !== true)) return '–';
  // Starting a daemon takes longer than joining, and the simulator knows nothing of it.
  if (isSimulated && row.phase === 'start' && Number.isNaN(middle.cpuMs)) return '–';
  if (Number.isNaN(row.figureOf(middle))) return '–';
  const figure = rounded(row.figureOf(middle));
  if (middle.unfinished === 0 || row.isFinal?.(middle) === true) return figure;
  if (row.isDuration !== true) return `over ${figure}`;
  return `not finished after ${limitMs / 1000} s (${middle.unfinished} members)`;
}
