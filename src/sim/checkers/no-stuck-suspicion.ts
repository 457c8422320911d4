import type { MemberView } from '../../core/index.ts';
import { healthyFor, onceForEachList } from './checker.ts';
import type { Checker, Observed, ObservedNode, Report } from './checker.ts';

interface Suspected {
  readonly member: MemberView;
  readonly sinceMs: number;
}

/**
 * Every suspicion is resolved: no healthy node suspects one incarnation of a member for longer than
 * `boundMs`.
 */
export class NoStuckSuspicion implements Checker {
  readonly name = 'no-stuck-suspicion';
  readonly #boundMs: number;
  /** By node, then by member. */
  #suspected = new Map<string, Map<string, Suspected>>();

  constructor(options: { readonly boundMs: number }) {
    this.#boundMs = options.boundMs;
  }

  observe(run: Observed, report: Report): void {
    const suspected = new Map<string, Map<string, Suspected>>();
    const suspectsOf = onceForEachList((list) => list.filter(({ status }) => status === 'suspect'));
    for (const node of healthyFor(run, 0)) {
      suspected.set(node.name, this.#checkView(run.elapsedMs, node, suspectsOf(node), report));
    }
    this.#suspected = suspected;
  }

  #checkView(
    nowMs: number,
    node: ObservedNode,
    suspects: readonly MemberView[],
    report: Report,
  ): Map<string, Suspected> {
    const before = this.#suspected.get(node.name);
    const suspected = new Map<string, Suspected>();
    for (const member of suspects) {
      const known = before?.get(member.name);
      const isSame = known !== undefined && isSameClaim(known.member, member);
      const sinceMs = isSame ? Math.max(known.sinceMs, node.healthySinceMs!) : nowMs;
      suspected.set(member.name, { member, sinceMs });
      if (nowMs - sinceMs > this.#boundMs) {
        report(node.name, `${member.name} has been suspect since ${sinceMs} ms`);
      }
    }
    return suspected;
  }
}

function isSameClaim(a: MemberView, b: MemberView): boolean {
  return a.peer === b.peer && a.start === b.start && a.counter === b.counter;
}
