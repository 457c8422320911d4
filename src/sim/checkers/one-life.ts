import { type MemberView, isLive } from '../../core/index.ts';
import { healthyFor, onceForEachList } from './checker.ts';
import type { Checker, Observed, Report } from './checker.ts';

/**
 * One live instance per name: after `boundMs` without faults, a member list has one live entry for
 * each name, and that entry refers to the running instance and its current address.
 */
export class OneLife implements Checker {
  readonly name = 'one-life';
  readonly #boundMs: number;

  constructor(options: { readonly boundMs: number }) {
    this.#boundMs = options.boundMs;
  }

  observe(run: Observed, report: Report): void {
    const { elapsedMs, quietSinceMs = Infinity } = run;
    if (elapsedMs - quietSinceMs < this.#boundMs) return;
    const complaintsOf = onceForEachList((members) => [...complaints(run, members)]);
    for (const node of healthyFor(run, this.#boundMs)) {
      for (const text of complaintsOf(node)) report(node.name, text);
    }
  }
}

function* complaints(run: Observed, members: readonly MemberView[]): Generator<string> {
  const living = new Set<string>();
  for (const { name, peer, status, start } of members) {
    if (!isLive(status)) continue;
    if (living.has(name)) yield `${name} has two live entries`;
    living.add(name);
    const owner = run.ownerOf(peer);
    if (owner?.isUp !== true || owner.self !== peer) {
      yield `${name} is listed as ${status}, but that instance (generation ${start}) has stopped`;
    }
  }
}
