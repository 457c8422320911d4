/** What deploys and failures cost a singleton, new locks and jobs, in simulated time. */
import { measureLockGaps, PROBE_MS } from '../../src/lab/locks/lock-gaps.ts';
import type { LockGaps, Operation } from '../../src/lab/locks/lock-gaps.ts';
import type { LockProcess } from '../../src/lab/locks/lock-process.ts';
import type { LockWorld } from '../../src/lab/locks/lock-world.ts';
import { median, sorted } from '../../src/lab/statistics.ts';
import { seeds, type BenchOptions, type Measurement } from '../support/measurement.ts';

/** Whole seconds without a new lock in each column. Undefined if the row does not apply there. */
type Targets = readonly (number | undefined)[];
type Row = readonly [what: string, targets: Targets, operation: Operation];
type Stop = (world: LockWorld, process: LockProcess) => void;

/** Postgres and Kubernetes are one column, because they differ only in their lists. */
const COLUMNS: Readonly<Record<string, Pick<Operation, 'source' | 'release'>>> = {
  'one machine': { source: 'one-machine', release: 'referee' },
  'Postgres or Kubernetes': { source: 'none', release: 'referee' },
  'voters with DNS': { source: 'dns', release: 'voters' },
};

const sigterm: Stop = (world, process) => world.terminate(process, 'vanishes');
const sigkill: Stop = (world, process) => world.kill(process, 'vanishes');
const leader = (world: LockWorld): LockProcess[] => [world.leader!];
const follower = ({ live, leader: first, holder }: LockWorld): LockProcess[] => [
  live.find((process) => process !== first && process !== holder)!,
];
const all = ({ live }: LockWorld): readonly LockProcess[] => live;
const most = ({ choices, live }: LockWorld): LockProcess[] => choices.pickSome(live, 3);
/** The limit for a target of 0. */
const NO_GAP_MS = 5 * PROBE_MS;
const APART = { processes: 5, isHeldByLeader: false };

const ROWS: readonly Row[] = [
  ['first start ever of 3', [0, 10, 32], { processes: 0, run: startThree }],
  ['all leave, and 3 start a second later', [1, 1, 33], { processes: 3, run: stopAndStart }],
  ['rolling deploy of 1', [0, 0, 0], rolling(1, sigterm, 5000)],
  ['rolling deploy of 10', [0, 0, 0], rolling(10, sigterm, 5000)],
  ['blue/green deploy of 5', [0, 0, 0], blueGreen(sigterm)],
  ['1 → 20 → 1 processes', [0, 0, 0], scale(sigterm)],
  ['rolling deploy of 10 with SIGKILL', [0, 3, 2], rolling(10, sigkill, 5000)],
  ['a process crashes that does not lead', [0, 0, 0], { ...APART, run: crash(follower) }],
  ['the leader crashes', [0, 3, 2], { ...APART, run: crash(leader) }],
  ['the leader crashes, as one of two', [0, 3, 34], { processes: 2, run: crash(leader) }],
  [
    'the leader crashes, and used many names',
    [0, 10, 12],
    { ...APART, hasManyNames: true, run: crash(leader) },
  ],
  [
    'the leader pauses for 60 s',
    [3, 3, 2],
    { ...APART, run: (world) => world.pause(world.leader!, 60_000) },
  ],
  ['three of five crash', [0, 3, 34], { processes: 5, run: crash(most) }],
  [
    'all crash, and used many names',
    [2, 12, 34],
    { processes: 5, hasManyNames: true, run: crash(all) },
  ],
  ['the referee is silent for 5 s', [undefined, 0], outage(5000)],
  ['the referee is silent for 30 s', [undefined, 28], outage(30_000)],
  ['the referee is silent for 120 s', [undefined, 118], outage(120_000)],
];

export function* lockGaps(options: BenchOptions): Iterable<Measurement> {
  const runSeeds = seeds(10, options);
  for (const [what, targets, operation] of ROWS) {
    const cells = Object.entries(COLUMNS).map(([name, column], i) => {
      const target = targets[i];
      if (target === undefined) return { text: `${name}: –`, isMet: true };
      const runs = runSeeds.map((seed) => measureLockGaps({ ...operation, ...column }, seed));
      const medianOf = (key: keyof LockGaps) => median(sorted(runs.map((run) => run[key])));
      const pauseMs = medianOf('pauseMs');
      const times = [pauseMs, medianOf('withoutHolderMs')].map((ms) => (ms / 1000).toFixed(1));
      const text = `${name}: ${times.join(' / ')} / ${Math.round(medianOf('jobsSkipped'))}`;
      return { text, isMet: meets(pauseMs, target) };
    });
    yield {
      what,
      on: `s without a new lock / without a singleton / jobs skipped, ${runSeeds.length} runs`,
      measured: cells.map(({ text }) => text).join('; '),
      target: targets.map((target) => target ?? '–').join('; '),
      met: cells.every(({ isMet }) => isMet),
    };
  }
}

/** Targets are cut to whole seconds. */
function meets(ms: number, targetSeconds: number): boolean {
  return ms < (targetSeconds === 0 ? NO_GAP_MS : (targetSeconds + 1) * 1000);
}

function startThree(world: LockWorld): void {
  world.start();
  for (let i = 1; i < 3; i++) world.after(world.choices.below(5), () => world.start());
}

function stopAndStart(world: LockWorld): void {
  for (const process of world.live) sigterm(world, process);
  world.after(1000, () => startThree(world));
}

function outage(ms: number): Operation {
  const run = (world: LockWorld): void => {
    world.referee.outages.add(world.machines);
    world.after(ms, () => world.referee.outages.clear());
  };
  return { processes: 5, run };
}

/** Starts a process in each step, and stops an old one a little later. */
function rolling(processes: number, stop: Stop, stepMs: number): Operation {
  const run = (world: LockWorld): void => {
    for (const [i, old] of world.live.entries()) {
      world.after(i * stepMs, () => world.start());
      world.after((i + 0.6) * stepMs, () => stop(world, old));
    }
  };
  return { processes, run };
}

function blueGreen(stop: Stop): Operation {
  const run = (world: LockWorld): void => {
    for (const old of world.live) {
      world.after(world.choices.below(1000), () => world.start());
      world.after(5000, () => stop(world, old));
    }
  };
  return { processes: 5, run };
}

function scale(stop: Stop): Operation {
  const run = (world: LockWorld): void => {
    for (let i = 1; i < 20; i++) world.after(world.choices.below(2000), () => world.start());
    world.after(40_000, () => {
      for (const process of world.choices.pickSome(world.live, 19)) stop(world, process);
    });
  };
  return { processes: 1, run };
}

/** Kills processes, and replaces them after 2 s. */
function crash(victims: (world: LockWorld) => readonly LockProcess[]): Operation['run'] {
  return (world) => {
    for (const process of victims(world)) {
      sigkill(world, process);
      world.after(2000, () => world.start());
    }
  };
}
