import type { Peer } from '../../core/index.ts';
import { healthyFor, onceForEachList } from './checker.ts';
import type { Checker, Observed, ObservedNode, Report } from './checker.ts';

/**
 * A graceful leave isn't a failure: after a healthy member leaves, the healthy nodes that remember
 * it must not all list it as dead.
 */
export class Departure implements Checker {
  readonly name = 'departure';
  readonly #boundMs: number;
  /** Instances that had been healthy for `boundMs` at the last check. */
  #healthy = new Set<Peer>();
  readonly #departed = new Map<Peer, string>();

  constructor(options: { readonly boundMs: number }) {
    this.#boundMs = options.boundMs;
  }

  observe(run: Observed, report: Report): void {
    for (const node of run.nodes) this.#noteDeparture(run, node);
    this.#healthy = new Set(healthyFor(run, this.#boundMs).map(({ self }) => self));
    for (const [peer, name] of this.#departed) this.#checkDeparted(run, peer, name, report);
  }

  #noteDeparture(
    run: Observed,
    { self, member, isUp, stopReason, downSinceMs }: ObservedNode,
  ): void {
    const wasHealthy = this.#healthy.has(self) && run.quietSinceMs === downSinceMs;
    if (!isUp && stopReason === 'left' && wasHealthy) this.#departed.set(self, member);
  }

  #checkDeparted(run: Observed, peer: Peer, name: string, report: Report): void {
    const statusOf = onceForEachList(
      (members) => members.find((member) => member.peer === peer)?.status,
    );
    const views = healthyFor(run, this.#boundMs).map((node) => ({ node, status: statusOf(node) }));
    const dead = views.filter(({ status }) => status === 'dead');
    if (dead.length < 2 || views.some(({ status }) => status !== undefined && status !== 'dead')) {
      return;
    }
    report(dead[0]!.node.name, `${name} is listed as dead, but it left`);
  }
}
