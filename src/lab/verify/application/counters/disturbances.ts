import { episodesOf, inForce } from '../../../../sim/scenario/episodes.ts';
import type { ScenarioFault } from '../../../../sim/scenario/scenario.ts';
import type { Counter } from './counter.ts';

/** Knows when the faults of a scenario may have kept running processes apart. */
export class Disturbances {
  readonly #spans: { readonly fromMs: number; readonly toMs: number }[];

  constructor(faults: readonly ScenarioFault[]) {
    this.#spans = episodesOf(faults, 'cut', 'udp-cut', 'pause', 'starvation');
    for (const [index, fault] of faults.entries()) {
      if (fault.type !== 'slow' && fault.type !== 'loss') continue;
      if ((fault.type === 'slow' ? fault.byMs : fault.loss) === 0) continue;
      const end = faults
        .slice(index + 1)
        .find((one) => one.type === fault.type && one.node === fault.node);
      this.#spans.push({ fromMs: fault.atMs, toMs: end?.atMs ?? Infinity });
    }
  }

  /** True if nothing has disturbed the moments before this time. */
  isCalm(atMs: number): boolean {
    return inForce(this.#spans, atMs - MEETING_MS, atMs).length === 0;
  }

  /** True if two processes have had enough calm to learn of each other by this time. */
  haveMet(one: Counter, other: Counter, byMs: number): boolean {
    const fromMs = Math.max(one.syncedMs, other.syncedMs);
    return [fromMs, ...this.#spans.map(({ toMs }) => toMs + 1)].some(
      (ms) => ms >= fromMs && ms + MEETING_MS <= byMs && this.isCalm(ms + MEETING_MS),
    );
  }
}

const MEETING_MS = 5000;
