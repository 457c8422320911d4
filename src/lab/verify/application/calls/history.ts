/** What the programs of one run have done, and when faults have disturbed them. */
import { episodesOf, type Episode } from '../../../../sim/scenario/episodes.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import type { Instance } from './instance.ts';
import type { Agent, Batch, Call } from './records.ts';

export class History {
  readonly batches: Batch[] = [];
  readonly calls: Call[] = [];
  readonly open = new Set<Call>();
  readonly instances: Instance[] = [];
  /** Times at which an instance is added or withdrawn, or its health changes. */
  readonly changes: number[] = [];
  readonly #faults: readonly Episode<'cut' | 'pause' | 'outage'>[];
  readonly #isLossy: boolean;

  constructor({ faults, network }: Scenario) {
    this.#faults = episodesOf(faults, 'cut', 'pause', 'outage');
    this.#isLossy = Boolean(network.loss);
  }

  /** Since when all messages have arrived promptly. It's in the future if they still may not. */
  calmSinceMs(now: number): number {
    if (this.#isLossy) return Infinity;
    const begun = this.#faults.filter(({ fromMs }) => fromMs <= now);
    return Math.max(0, ...begun.map(recoveryOf));
  }

  /** Since when a process has run without a pause. */
  awakeSinceMs({ name }: Agent, now: number): number {
    const pauses = this.#faults.filter(
      ({ fromMs, start }) => start.type === 'pause' && start.node === name && fromMs <= now,
    );
    return pauses.at(-1)?.toMs ?? 0;
  }

  /** The open calls with the same key that its caller has made before it. */
  earlierTurns({ caller, id, key }: Call): Call[] {
    return [...this.open].filter((one) => one.id < id && one.caller === caller && one.key === key);
  }

  lastChangeMs(now: number): number {
    return Math.max(0, ...this.changes.filter((atMs) => atMs <= now));
  }
}

function recoveryOf({ fromMs, start, toMs }: Episode<'cut' | 'pause' | 'outage'>): number {
  if (start.type === 'crash' || start.type === 'power-off') return fromMs + RECOVERY_MS;
  return start.type === 'pause' && toMs - fromMs < BRIEF_MS ? toMs : toMs + RECOVERY_MS;
}

/** Time to declare a member dead, or to find it alive again and resend what it has missed. */
const RECOVERY_MS = 15_000;
/** No member is declared dead in a shorter pause. */
const BRIEF_MS = 2000;
