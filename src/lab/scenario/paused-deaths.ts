import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import type { StatusChange } from '../membership/status-change.ts';

/** Counts how often a paused node was declared dead. Such deaths are not false, but they end. */
export class PausedDeaths {
  readonly #paused = new Set<string>();
  /** A death that several nodes report counts once. */
  readonly #deaths = new Set<string>();
  readonly #hasPause: boolean;

  constructor(run: ObservedRun, { faults }: Scenario) {
    this.#hasPause = faults.some(({ type }) => type === 'pause');
    for (const fault of faults) {
      const { atMs, type } = fault;
      if (type === 'pause') run.at(atMs, () => this.#paused.add(fault.node));
      if (type === 'resume' || type === 'crash' || type === 'power-off' || type === 'restart')
        run.at(atMs, () => this.#paused.delete(fault.node));
    }
  }

  /** Undefined if the scenario pauses no node. */
  get count(): number | undefined {
    return this.#hasPause ? this.#deaths.size : undefined;
  }

  handleStatus({ counter, name, start, verdict }: StatusChange): void {
    if (verdict === 'dead' && this.#paused.has(name))
      this.#deaths.add(`${name} ${start} ${counter}`);
  }
}
