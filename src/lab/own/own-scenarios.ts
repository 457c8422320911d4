/** Scenarios for a user's file: the usual one, and the random ones of the search. */
import { Xoshiro128, type Random } from '../../core/index.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { randomSample } from '../../systems/random-sample.ts';
import type { OwnDesign } from './own-design.ts';

/** What runs without a scenario file: 20 writes of 200 bytes, and a crash. */
export function usualScenario({ hasMembers, hasValues }: OwnDesign): object {
  const writes = Array.from({ length: hasValues ? 20 : 0 }, (_, i) =>
    write(10_000 + 500 * i, `n${i % 2}`, `k${i}=${letterOf(i).repeat(200)}`),
  );
  const crashes = hasMembers ? [{ atMs: 30_000, type: 'crash', node: 'n1' }] : [];
  return { nodes: 20, timeline: [...writes, ...crashes] };
}

export interface SearchedScenario {
  readonly seed: number;
  readonly nodes?: number | undefined;
  /** Time from the last fault to the judgement. */
  readonly settleMs: number;
  readonly build: string;
}

const EPISODES = ['loss', 'crash', 'restart', 'partition', 'pause', 'reordering'] as const;
/** The first seeds have one episode, in the order above, so the simplest bug is found first. */
const SIMPLE_SEEDS_EACH = 10;

export function searchedScenario(design: OwnDesign, options: SearchedScenario): Scenario {
  const { build, seed, settleMs } = options;
  const random = new Xoshiro128(seed, 'own scenario');
  const simple = EPISODES[Math.floor(seed / SIMPLE_SEEDS_EACH)];
  const size = options.nodes ?? (simple ? 3 + random.below(3) : 2 + random.below(7));
  const names = Array.from({ length: size }, (_, i) => `n${i}`);
  const timeline: { readonly atMs: number }[] = [];
  let [atMs, writes] = [0, 0];
  for (let left = simple ? 1 : 1 + random.below(4); left > 0; left--) {
    const episode = simple ?? EPISODES[random.below(EPISODES.length)]!;
    // A counter that restarts at 0 catches up in time, unless the old one has run for longer.
    const isLate = episode === 'restart' && atMs < settleMs && random.below(2) === 0;
    atMs += 1000 * (5 + random.below(25)) + (isLate ? settleMs : 0);
    const endMs = atMs + 1000 * (2 + random.below(random.below(3) === 0 ? 8 : 60));
    timeline.push(...faultsOf(episode, atMs, endMs, names, random));
    for (const writeMs of design.hasValues ? [atMs - 1000, atMs + 1000, endMs + 1] : []) {
      const key = 'xyz'[random.below(3)];
      for (const node of randomSample(names, random.below(3), random))
        timeline.push(write(writeMs, node, `${key}=${letterOf(writes++)}`));
    }
  }
  return parseScenario({
    build,
    seed,
    design: design.name,
    nodes: names.map((name) => ({ name })),
    timeline: timeline.toSorted((a, b) => a.atMs - b.atMs),
    untilMs: Math.max(...timeline.map((entry) => entry.atMs)) + settleMs,
    checks: [{ type: 'convergence', boundMs: settleMs }],
  });
}

function faultsOf(
  episode: (typeof EPISODES)[number],
  atMs: number,
  endMs: number,
  names: readonly string[],
  random: Random,
): { readonly atMs: number }[] {
  const node = names[random.below(names.length)]!;
  const group = randomSample(names, 1 + random.below(names.length >> 1), random).sort();
  const [start, end] = {
    loss: [{ loss: (2 + random.below(4)) / 10 }, { loss: 0 }],
    crash: [{ node }],
    restart: [{ type: 'crash', node }, { node }],
    partition: [{ groups: [group] }, { type: 'heal' }],
    pause: [{ node }, { type: 'resume', node }],
    reordering: [0.5, 0].map((fraction) => ({ fraction, byMs: 3000 })),
  }[episode];
  const faults = [
    { atMs, type: episode, ...start },
    { atMs: endMs, type: episode, ...end },
  ];
  return end === undefined ? faults.slice(0, 1) : faults;
}

function write(atMs: number, node: string, argument: string) {
  return { atMs, node, command: 'write', argument };
}

function letterOf(index: number): string {
  return String.fromCodePoint(65 + index);
}
