import { healthyFor, onceForEachList } from './checker.ts';
import type { Checker, Observed, Report } from './checker.ts';
import { isLive } from '../../core/index.ts';

/**
 * Strong completeness (Chandra and Toueg 1996) with a deadline: `boundMs` after a process exits, no
 * healthy node lists it as alive or suspect.
 */
export class Completeness implements Checker {
  readonly name = 'completeness';
  readonly #boundMs: number;

  constructor(options: { readonly boundMs: number }) {
    this.#boundMs = options.boundMs;
  }

  observe(run: Observed, report: Report): void {
    const gone = new Map<string, number>();
    for (const { member, downSinceMs = Infinity } of run.nodes) {
      gone.set(member, Math.max(downSinceMs, gone.get(member) ?? 0));
    }
    for (const [member, sinceMs] of gone) {
      if (run.elapsedMs - sinceMs < this.#boundMs) gone.delete(member);
    }
    if (gone.size === 0) return;
    const complaintsOf = onceForEachList((members) =>
      members
        .filter(({ name, status }) => isLive(status) && gone.has(name))
        .map(
          ({ name, status }) =>
            `${name} is listed as ${status}, but it stopped at ${gone.get(name)} ms`,
        ),
    );
    for (const node of healthyFor(run, this.#boundMs)) {
      for (const text of complaintsOf(node)) report(node.name, text);
    }
  }
}
