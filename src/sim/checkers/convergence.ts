import { type MemberView, isLive } from '../../core/index.ts';
import { onceForEachList, type Checker, type Observed, type Report } from './checker.ts';

/**
 * Convergence: in the absence of faults, all member lists agree on their checksum and live
 * instances within `boundMs`. Brief differences are normal, because a suspicion and its refutation
 * take time to spread.
 */
export class Convergence implements Checker {
  readonly name = 'convergence';
  readonly #boundMs: number;
  readonly #counters: boolean;
  /** Time at which the member lists of each cluster last agreed. */
  readonly #agreedAtMs = new Map<string, number>();

  /**
   * With `counters`, incarnation numbers must also agree. Leave it off for heartbeat counters,
   * which never converge.
   */
  constructor(options: { readonly boundMs: number; readonly counters?: boolean }) {
    this.#boundMs = options.boundMs;
    this.#counters = options.counters ?? false;
  }

  observe(run: Observed, report: Report): void {
    const { elapsedMs, quietSinceMs } = run;
    const up = run.nodes.filter(({ isUp }) => isUp);
    for (const [cluster, nodes] of Map.groupBy(up, (node) => node.cluster)) {
      const [first] = nodes;
      const checksum = first!.checksum();
      const living = liveMembersOf(first!.members());
      const isSame = onceForEachList((members) => this.#isSame(living, liveMembersOf(members)));
      const others = nodes.filter((node) => node.checksum() !== checksum || !isSame(node));
      if (others.length === 0) this.#agreedAtMs.set(cluster, elapsedMs);
      if (quietSinceMs === undefined) continue;
      const sinceMs = Math.max(quietSinceMs, this.#agreedAtMs.get(cluster) ?? 0);
      if (elapsedMs - sinceMs < this.#boundMs) continue;
      for (const { name } of others)
        report(name, `its member list differs from that of ${first!.name}`);
    }
  }

  #isSame(a: LiveInstances, b: LiveInstances): boolean {
    if (a.size !== b.size) return false;
    for (const [name, { peer, start, counter }] of a) {
      const member = b.get(name);
      if (member?.peer !== peer || member.start !== start) return false;
      if (this.#counters && member.counter !== counter) return false;
    }
    return true;
  }
}

type LiveInstances = ReadonlyMap<string, MemberView>;

function liveMembersOf(members: readonly MemberView[]): LiveInstances {
  const living = members.filter(({ status }) => isLive(status));
  return new Map(living.map((member) => [member.name, member]));
}
