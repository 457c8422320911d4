/** What the faults of a scenario do to the clocks and disks of its nodes. */
import { episodesOf, inForce } from '../../../../sim/scenario/episodes.ts';
import type { ScenarioFault } from '../../../../sim/scenario/scenario.ts';

type FaultOf<T> = ScenarioFault & { readonly type: T };

export class FaultHistory {
  readonly #faults: readonly ScenarioFault[];

  /** @param faults may grow during the run */
  constructor(faults: readonly ScenarioFault[]) {
    this.#faults = faults;
  }

  /** True if computing takes time in this run, which a throttle turns on. */
  get hasThrottles(): boolean {
    return this.#faults.some(({ type }) => type === 'throttle');
  }

  /** Lowest speed of the node's timers in the whole run; 1 without drift. */
  slowestRate(node: string): number {
    return Math.min(1, ...this.#faultsOf('drift', node).map(({ rate }) => rate));
  }

  /** Errors of the node's wall clock in a span of time. The extremes are among them. */
  clockErrorsMs(node: string, fromMs: number, untilMs: number): number[] {
    const changes = (['wall-jump', 'drift'] as const).flatMap((type) =>
      this.#faultsOf(type, node, fromMs, untilMs),
    );
    const times = [fromMs, untilMs, ...changes.map(({ atMs }) => atMs)];
    return times.flatMap((atMs) => [atMs - 1, atMs].map((ms) => this.#clockErrorMs(node, ms)));
  }

  wasClockSetBack(node: string, fromMs: number, untilMs: number): boolean {
    return this.#faultsOf('wall-jump', node, fromMs, untilMs).some(({ byMs }) => byMs < 0);
  }

  wasThrottledOrPaused(node: string, fromMs: number, untilMs: number): boolean {
    const episodes = inForce(episodesOf(this.#faults, 'throttle', 'pause'), fromMs, untilMs);
    return episodes.some(({ start }) => start.node === node);
  }

  wasDiskWiped(node: string, fromMs: number, untilMs: number): boolean {
    return this.#faultsOf('restart', node, fromMs, untilMs).some(({ saved }) => saved === 'wiped');
  }

  #clockErrorMs(node: string, atMs: number): number {
    let errorMs = 0;
    for (const { byMs } of this.#faultsOf('wall-jump', node, 0, atMs)) errorMs += byMs;
    const drifts = this.#faultsOf('drift', node, 0, atMs);
    for (const [i, drift] of drifts.entries()) {
      errorMs += (drift.rate - 1) * ((drifts[i + 1]?.atMs ?? atMs) - drift.atMs);
    }
    return errorMs;
  }

  #faultsOf<T extends 'drift' | 'restart' | 'wall-jump'>(
    type: T,
    node: string,
    fromMs = 0,
    untilMs = Infinity,
  ): FaultOf<T>[] {
    return this.#faults
      .filter((fault): fault is FaultOf<T> => fault.type === type && fault.node === node)
      .filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs)
      .sort((a, b) => a.atMs - b.atMs);
  }
}
