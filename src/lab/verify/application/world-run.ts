import type { Violation } from '../../../sim/checkers/checker.ts';
import type { Outcome } from '../../../sim/scenario/scenario-design.ts';
import { WorldError } from '../../../sim/testing/world-error.ts';
import type { World } from '../../../sim/testing/world.ts';

/** One run of a search in a `World`. Collects what its checkers find. */
export class WorldRun {
  readonly #world: World;
  readonly #violations: Violation[] = [];
  readonly #marks = new Map<string, number>();

  constructor(world: World) {
    this.#world = world;
  }

  now(): number {
    return this.#world.elapsedMs;
  }

  report(checker: string, { name: node }: { readonly name: string }, text: string): void {
    this.#violations.push({ checker, atMs: this.now(), node, text });
  }

  /** Counts a case for the coverage table. */
  mark(name: string): void {
    this.#marks.set(name, (this.#marks.get(name) ?? 0) + 1);
  }

  /** Awaits `advance`, which runs the world, and then closes the world. */
  async outcome(advance: () => Promise<void>): Promise<Outcome> {
    let failure: Outcome['failure'];
    try {
      await advance();
    } catch (error) {
      if (!(error instanceof WorldError)) throw error;
      failure = { node: '', atMs: error.elapsedMs, text: error.summary };
    }
    const { counters, marks } = this.#world.counts;
    const outcome = {
      traceHash: this.#world.trace(),
      counters,
      violations: this.#violations,
      marks: Object.fromEntries([...marks, ...this.#marks]),
      ...(failure && { failure }),
    };
    this.#world.close();
    return outcome;
  }
}
