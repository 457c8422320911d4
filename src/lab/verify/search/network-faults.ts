/** Network faults for random scenarios. All end before `untilMs`. */
import { Xoshiro128 } from '../../../core/index.ts';
import type { Fault } from '../../../sim/faults/fault.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { ProgramOptions } from './data-writes.ts';
import type { TimeSpan, FaultGenerator, ScenarioChoices } from '../../basics/scenario-choices.ts';

export const NETWORK_FAULTS: Readonly<Record<string, FaultGenerator>> = {
  partition: (choices) => cut(choices, [choices.randomSpan()]),
  flapping(choices) {
    const everyMs = choices.between(1_000, 20_000);
    const times = choices.between(2, 5);
    const atMs = choices.between(choices.fromMs, choices.untilMs - 1);
    const last = choices.untilMs;
    const spans = Array.from({ length: times }, (_, i): TimeSpan => {
      const fromMs = atMs + 2 * i * everyMs;
      return [fromMs, fromMs + everyMs];
    });
    return cut(
      choices,
      spans.filter(([, untilMs]) => untilMs <= last),
    );
  },
  /** Rejects packets instead of dropping them. */
  firewall: (choices) => cut(choices, [choices.randomSpan()], 'reject'),
  'one-way-cut'(choices) {
    const name = cutName(choices);
    const from = randomGroup(choices);
    const to = choices.pickSome(choices.names, choices.between(1, choices.names.length));
    const mode = modeOf(choices);
    return during(choices, { type: 'one-way-cut', from, to, mode, name }, { type: 'heal', name });
  },
  'pair-cut'(choices) {
    const name = cutName(choices);
    const pairs = Array.from({ length: choices.between(1, 6) }, () => {
      const [a, b] = choices.pickSome(choices.names, 2);
      return [a!, b!] as const;
    });
    const mode = modeOf(choices);
    return during(choices, { type: 'pair-cut', pairs, mode, name }, { type: 'heal', name });
  },
  loss(choices) {
    const loss = choices.between(1, 15) / 100;
    const usual = choices.network.loss ?? 0;
    return during(choices, { type: 'loss', loss }, { type: 'loss', loss: usual });
  },
  latency(choices) {
    const [atMs, untilMs] = choices.randomSpan();
    const latency = { type: 'uniform', minMs: 0, maxMs: choices.between(1, 300) } as const;
    return [
      { atMs, type: 'latency', latency },
      { atMs: untilMs, type: 'latency', latency: choices.network.latency },
    ];
  },
  zones(choices) {
    const within = { type: 'constant', ms: choices.between(1, 5) } as const;
    const between = { type: 'uniform', minMs: 10, maxMs: choices.between(20, 150) } as const;
    return during(
      choices,
      { type: 'latency', latency: { type: 'zones', within, between } },
      { type: 'latency', latency: choices.network.latency },
    );
  },
  duplication(choices) {
    const fraction = choices.between(1, 100) / 100;
    const where = somewhere(choices);
    return during(
      choices,
      { type: 'duplication', fraction, ...where },
      { type: 'duplication', fraction: 0, ...where },
    );
  },
  reordering(choices) {
    const fraction = choices.between(1, 100) / 100;
    const byMs = choices.chance(0.5) ? choices.between(1, 400) : choices.between(400, HELD_MS_MAX);
    const where = somewhere(choices);
    const [atMs, longMs] = choices.randomSpan();
    // The last delayed packet must arrive before the faults end.
    const untilMs = Math.max(atMs, Math.min(longMs, choices.untilMs - byMs));
    return [
      { atMs, type: 'reordering', fraction, byMs, ...where },
      { atMs: untilMs, type: 'reordering', fraction: 0, byMs, ...where },
    ];
  },
  bandwidth(choices) {
    const bitsPerSecond = choices.pick([20_000, 100_000, 1_000_000]);
    const where = somewhere(choices);
    return during(
      choices,
      { type: 'bandwidth', bitsPerSecond, ...where },
      { type: 'bandwidth', bitsPerSecond: 0, ...where },
    );
  },
};

/** In half of the scenarios, a firewall forgets flows several times: all, or those of one node. */
export function forgottenFlows(
  seed: number,
  { fromMs, names, untilMs }: ProgramOptions,
): ScenarioFault[] {
  const random = new Xoshiro128(seed, 'flows');
  return Array.from({ length: random.below(2) * (1 + random.below(8)) }, () => ({
    atMs: fromMs + random.below(untilMs - fromMs),
    type: 'forget-flows',
    ...(random.below(2) === 0 ? {} : { node: names[random.below(names.length)]! }),
  }));
}

/** Repeats the same partition for each span. */
function cut(
  choices: ScenarioChoices,
  spans: readonly TimeSpan[],
  mode = modeOf(choices),
): ScenarioFault[] {
  const groups = [randomGroup(choices)];
  if (choices.chance(0.2)) groups.push(rest(choices, groups[0]!));
  const name = cutName(choices);
  return spans.flatMap(([atMs, untilMs]): ScenarioFault[] => [
    { atMs, type: 'partition', groups, mode, name },
    { atMs: untilMs, type: 'heal', name },
  ]);
}

/** One node, or a random part of them. */
export function randomGroup(choices: ScenarioChoices, without?: string): string[] {
  const names = choices.names.filter((name) => name !== without);
  if (choices.chance(0.3)) return [choices.pick(names)];
  return choices.pickSome(names, choices.between(1, names.length));
}

function rest(choices: ScenarioChoices, taken: readonly string[]): string[] {
  const left = choices.names.filter((name) => !taken.includes(name));
  return choices.pickSome(left, choices.between(0, left.length));
}

/** All traffic, or that of one node. */
function somewhere(choices: ScenarioChoices): { readonly node?: string } {
  return choices.chance(0.5) ? {} : { node: choices.pickNode() };
}

function modeOf(choices: ScenarioChoices): 'drop' | 'reject' {
  return choices.chance(0.4) ? 'reject' : 'drop';
}

function cutName(choices: ScenarioChoices): string {
  return `cut ${choices.below(1_000_000)}`;
}

/** Applies a fault for a random time. */
function during(choices: ScenarioChoices, begin: Fault, end: Fault): ScenarioFault[] {
  const [atMs, untilMs] = choices.randomSpan();
  return [
    { atMs, ...begin },
    { atMs: untilMs, ...end },
  ];
}

/** Shorter than tombstones are kept. An older packet could rightly resurrect a member. */
const HELD_MS_MAX = 60_000;
