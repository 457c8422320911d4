/** Simulated joins under faults and loss, and ordinary ones beside those of the last release. */
import { converge, experiment } from '../../src/entries/lab.ts';
import { World } from '../../src/entries/testing.ts';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { openTrial } from '../../src/lab/designs/trial.ts';
import { missInBlip } from '../../test/membership/blip.ts';
import { JoinStory, KEYS, warnsOfData } from '../../test/membership/join-story.ts';
import { failSeedInCrowd, SEED_FAILURES } from '../../test/membership/seed-failures.ts';
import { LAST_RELEASE } from '../../test/released/build.ts';
import { SYSTEMS } from '../load/systems/systems.ts';
import {
  count,
  lossText,
  seconds,
  type BenchOptions,
  type Measurement,
} from '../support/measurement.ts';

const CURRENT = { converge, experiment, openTrial, World };
type Build = typeof CURRENT;

/** Lower is better. `max` limits the median; without it, the last release plus a tenth does. */
interface Figure {
  readonly what: string;
  /** With `s`, the values are in milliseconds. */
  readonly unit: string;
  readonly max?: number;
}

interface Case {
  readonly on: string;
  readonly figures: readonly Figure[];
  /** Returns one value for each figure. */
  readonly run: (build: Build, seed: number) => number[] | Promise<number[]>;
}

const SEEDS = 5;
const RATIO_MAX = 1.1;
const WAN = { latency: { type: 'uniform', minMs: 40, maxMs: 160 } } as const;

export async function* joins(options: BenchOptions): AsyncGenerator<Measurement> {
  const old = options.systems?.includes('released') ? releasedBuild() : undefined;
  for (const each of hardCases(options.quick ? 0.1 : 1)) yield* measure(each, old, options);
}

/** What must not get slower or larger than in the last release. */
export async function* joinCosts(options: BenchOptions): AsyncGenerator<Measurement> {
  const old = releasedBuild();
  for (const each of ordinaryCases(options.quick ? 0.1 : 1)) yield* measure(each, old, options);
}

async function* measure(
  { figures, on, run }: Case,
  old: Build | undefined,
  { quick, rounds = quick ? 1 : SEEDS }: BenchOptions,
): AsyncGenerator<Measurement> {
  const runAll = async (build: Build): Promise<Float64Array[]> => {
    const runs: number[][] = [];
    for (let seed = 1; seed <= rounds; seed++) runs.push(await run(build, seed));
    return figures.map((_, i) => sorted(runs.map((values) => values[i]!)));
  };
  const [now, before] = [await runAll(CURRENT), old && (await runAll(old))];
  for (const [i, { what, unit, ...figure }] of figures.entries()) {
    const text = (value: number): string =>
      unit === 's' ? seconds(value) : `${count(value)} ${unit}`.trim();
    const columns = (values: Float64Array, of = ''): string =>
      `${of}median: ${text(median(values))}; ${of}worst: ${text(values.at(-1)!)}`;
    const released = before ? `; ${columns(before[i]!, `${SYSTEMS.released.title} `)}` : '';
    const max = figure.max ?? RATIO_MAX * median(before![i]!);
    yield {
      what: `${on}: ${what}`,
      on: `${rounds} seeds`,
      measured: columns(now[i]!) + released,
      target: max < Infinity ? `≤ ${text(max)}` : '–',
      met: max < Infinity ? median(now[i]!) <= max : undefined,
    };
  }
}

function releasedBuild(): Build {
  const load = (path: string) => LAST_RELEASE.load(path, process.cwd()) as Build;
  return {
    ...load('hearsay/lab'),
    ...load('hearsay/testing'),
    ...load('./dist/lab/designs/trial.js'),
  };
}

function hardCases(scale: number): Case[] {
  return [
    seedFailures,
    massStart(1000 * scale, 0.01, 1800),
    massStart(1000 * scale, 0.1, 5000),
    massStart(2000 * scale, 0, 700),
    crowdWithMap(1000 * scale),
    crashInStart(300 * scale),
    blips(3000, 5000),
    blips(1500, 5000),
    blips(800, Infinity),
  ];
}

const seedFailures: Case = {
  on: 'the seed fails during a start',
  figures: [
    { what: 'admitted joins with an empty map and no warning', unit: '', max: 0 },
    { what: 'admitted joins that fail', unit: '', max: Infinity },
    { what: '95 % of the admitted have joined', unit: 's', max: 3000 },
  ],
  async run({ World }, seed) {
    const all = [];
    for (const failure of SEED_FAILURES)
      all.push(...(await failSeedInCrowd(new World({ seed }), failure)));
    const joined = all.filter(({ code }) => code === undefined);
    const times = sorted(all.map(({ code, tookMs }) => (code ? Infinity : tookMs)));
    return [
      joined.filter((each) => each.keys < KEYS && !warnsOfData(each)).length,
      all.length - joined.length,
      times[Math.floor(0.95 * times.length)]!,
    ];
  },
};

function massStart(nodes: number, loss: number, max: number): Case {
  return {
    on: `${count(nodes)} start through one seed, ${lossText(loss)}`,
    figures: [{ what: 'all lists are complete', unit: 's', max }],
    run: ({ converge }, seed) => [
      converge({ design: 'hearsay', nodes, loss, seed }).timeMs ?? Infinity,
    ],
  };
}

function crowdWithMap(nodes: number): Case {
  return {
    on: `${count(nodes)} start through one seed that has ${KEYS} keys`,
    figures: [{ what: 'the last joinCluster resolves with the map', unit: 's', max: Infinity }],
    async run({ World }, seed) {
      const story = await new JoinStory(new World({ seed }), { joinTimeoutMs: 120_000 }).found(1);
      const outcomes = await story.outcomesOf(story.startCrowd(nodes));
      return [Math.max(...outcomes.map(({ keys, tookMs }) => (keys < KEYS ? Infinity : tookMs)))];
    },
  };
}

function crashInStart(nodes: number): Case {
  return {
    on: `a random member crashes a second after ${nodes} start, 1 % loss`,
    figures: [{ what: 'all know', unit: 's', max: 1000 }],
    async run({ experiment }, seed) {
      const runs = await experiment('burst', { change: 'start', nodes, loss: 0.01, seed, runs: 1 });
      return [runs[0]!.crashKnownMs ?? Infinity];
    },
  };
}

function blips(blipMs: number, max: number): Case {
  return {
    on: `a blip of ${blipMs / 1000} s`,
    figures: [{ what: 'the last missed update arrives', unit: 's', max }],
    async run({ World }, seed) {
      const runs = [];
      for (let i = 0; i < 12; i++)
        runs.push(await missInBlip(new World({ seed: 12 * seed + i }), blipMs));
      return [Math.max(...runs.flatMap(({ stateMs, tagMs }) => [stateMs, tagMs]))];
    },
  };
}

function ordinaryCases(scale: number): Case[] {
  return [
    idle(0),
    idle(0.01),
    joinCase('one joins 20 members', 20, 1),
    joinCase('one joins 20 members, wan', 20, 1, 'wan'),
    joinCase('100 join 5 members, wan', 5, 100, 'wan'),
    firstStart('lan'),
    firstStart('wan'),
    rollingRestart(300 * scale),
  ];
}

function idle(loss: number): Case {
  return {
    on: `100 idle members, ${lossText(loss)}`,
    figures: [{ what: 'traffic of a member', unit: 'B/min' }],
    run({ openTrial }, seed) {
      const trial = openTrial({ design: 'hearsay', nodes: 100, loss, seed, start: 'converged' });
      trial.runUntil(600_000);
      return [trial.counters.bytes / 100 / 10];
    },
  };
}

const JOIN_FIGURES: readonly Figure[] = [
  { what: 'the last joinCluster resolves', unit: 's' },
  { what: 'traffic of all members in 10 s', unit: 'kB' },
];

function joinCase(on: string, members: number, joining: number, preset?: 'wan'): Case {
  return {
    on,
    figures: JOIN_FIGURES,
    async run({ World }, seed) {
      const world = new World({ seed, ...(preset && { network: WAN }) });
      const story = await new JoinStory(world, preset && { preset }).found(members);
      await world.run(120_000);
      return measureJoins(story, story.startCrowd(joining));
    },
  };
}

function firstStart(preset: 'lan' | 'wan'): Case {
  return {
    on: `a first start of 10 with three seeds and a stale address, ${preset}`,
    figures: JOIN_FIGURES.slice(0, 2),
    async run({ World }, seed) {
      const world = new World({ seed, ...(preset === 'wan' && { network: WAN }) });
      const story = new JoinStory(world, { preset, seeds: ['new0', 'new1', 'new2', '10.9.9.9'] });
      return measureJoins(story, story.startCrowd(10));
    },
  };
}

async function measureJoins(story: JoinStory, names: readonly string[]): Promise<number[]> {
  const { world } = story;
  const before = world.counts.counters.bytes;
  await world.run(10_000);
  const bytes = world.counts.counters.bytes - before;
  const outcomes = await story.outcomesOf(names);
  return [Math.max(...outcomes.map(({ tookMs }) => tookMs)), bytes / 1000];
}

function rollingRestart(nodes: number): Case {
  return {
    on: `a rolling restart of ${nodes} members, 1 % loss`,
    figures: [
      { what: 'the lists agree after the start of the restart', unit: 's' },
      { what: 'traffic of a member', unit: 'kB' },
    ],
    async run({ experiment }, seed) {
      const options = { change: 'restart', nodes, loss: 0.01, crash: 0, seed, runs: 1 } as const;
      const { agreedMs, bytesPerNode, changeMs } = (await experiment('burst', options))[0]!;
      return [changeMs + (agreedMs ?? Infinity), bytesPerNode / 1000];
    },
  };
}
