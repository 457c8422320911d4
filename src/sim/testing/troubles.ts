import { Xoshiro128, type Random } from '../../core/index.ts';
import type { Fault } from '../faults/fault.ts';
import type { TimedFault } from './world-error.ts';

/** Faults that belong together: the first starts a problem, the last ends it. */
export type Trouble = readonly TimedFault[];

/** Configures the random faults that `explore` injects. */
export interface TroubleOptions {
  /** Number of faults in each run. Default: 5. */
  readonly count?: number;
  /** Earliest start of a fault, in ms of simulated time. Default: 10,000. */
  readonly fromMs?: number;
  /** Time by which all faults have ended, in ms of simulated time. Default: 70,000. */
  readonly untilMs?: number;
  /** Kinds of faults to choose from. Default: all. */
  readonly kinds?: readonly TroubleKind[];
}

/** Kind of random fault that `explore` can inject. */
export type TroubleKind = keyof typeof KINDS;

/** Draws random troubles. Equal seeds and processes give equal troubles. */
export function drawTroubles(
  processes: readonly string[],
  seed: number,
  { count = 5, fromMs = 10_000, untilMs = 70_000, kinds = ALL_KINDS }: TroubleOptions = {},
): Trouble[] {
  const picker = new FaultPicker(new Xoshiro128(seed, 'troubles'), processes);
  return Array.from({ length: processes.length === 0 ? 0 : count }, (_, i) => {
    const startMs = fromMs + picker.below(untilMs - fromMs);
    // Halves the remaining time up to four times, so that short troubles are as frequent as long
    // ones.
    const endMs = startMs + Math.ceil((untilMs - startMs) / 2 ** picker.below(5));
    const [first, last] = KINDS[picker.pick(kinds)](picker, `trouble ${i + 1}`);
    return [
      { atMs: startMs, ...first },
      { atMs: endMs, ...last },
    ];
  });
}

class FaultPicker {
  readonly #random: Random;
  readonly #processes: readonly string[];

  constructor(random: Random, processes: readonly string[]) {
    this.#random = random;
    this.#processes = processes;
  }

  below(limit: number): number {
    return this.#random.below(limit);
  }

  pick<T>(of: readonly T[]): T {
    return of[this.below(of.length)]!;
  }

  pickProcess(): string {
    return this.pick(this.#processes);
  }

  /** At least one process, and not all if there are several. */
  pickSome(): string[] {
    const left = [...this.#processes];
    const count = 1 + this.below(Math.max(1, left.length - 1));
    return Array.from({ length: count }, () => left.splice(this.below(left.length), 1)[0]!);
  }
}

const KINDS = {
  crash: (picker: FaultPicker) => outage(picker, 'crash'),
  'power-off': (picker: FaultPicker) => outage(picker, 'power-off'),
  pause: (picker: FaultPicker) => toggle(picker, 'pause', 'resume'),
  starve: (picker: FaultPicker) => toggle(picker, 'starve', 'feed'),
  partition: (picker: FaultPicker, name: string): FaultPair => [
    { type: 'partition', groups: [picker.pickSome()], name },
    { type: 'heal', name },
  ],
  'one-way-cut': (picker: FaultPicker, name: string): FaultPair => [
    { type: 'one-way-cut', from: [picker.pickProcess()], to: picker.pickSome(), name },
    { type: 'heal', name },
  ],
  loss(picker: FaultPicker): FaultPair {
    const node = picker.pickProcess();
    const loss = (5 + picker.below(60)) / 100;
    return [
      { type: 'loss', node, loss },
      { type: 'loss', node, loss: 0 },
    ];
  },
  slow(picker: FaultPicker): FaultPair {
    const node = picker.pickProcess();
    return [
      { type: 'slow', node, byMs: 1 + picker.below(2_000) },
      { type: 'slow', node, byMs: 0 },
    ];
  },
};

const ALL_KINDS = Object.keys(KINDS) as TroubleKind[];

type FaultPair = readonly [begin: Fault, end: Fault];

function outage(picker: FaultPicker, type: 'crash' | 'power-off'): FaultPair {
  const node = picker.pickProcess();
  const saved = picker.pick(['kept', 'wiped'] as const);
  return [
    { type, node },
    { type: 'restart', node, saved },
  ];
}

function toggle(picker: FaultPicker, start: 'pause' | 'starve', end: 'resume' | 'feed'): FaultPair {
  const node = picker.pickProcess();
  return [
    { type: start, node },
    { type: end, node },
  ];
}
