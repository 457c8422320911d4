import { type MemberView, isLive } from '../../core/index.ts';
import { onceForEachList } from './checker.ts';
import type { Checker, Observed, ObservedNode, Report } from './checker.ts';

/**
 * No unknown members: every name in a member list belongs to a node in this cluster, and every live
 * entry refers to a past or present instance of that node.
 *
 * For runs with forged updates, set `boundMs`. A fake member may then appear live for that long,
 * and remain listed as dead until it's dropped.
 */
export class NoGhosts implements Checker {
  readonly name = 'no-ghosts';
  /** Maximum time that a false member may be live; undefined: it may not appear at all. */
  readonly #boundMs: number | undefined;
  /** Names of all members that have run, by cluster. A node may later be another member. */
  readonly #known = new Map<string, Set<string>>();
  /** Time since which a false member is live, by node, name and route. */
  #ghosts = new Map<string, number>();

  constructor({ boundMs }: { readonly boundMs?: number } = {}) {
    this.#boundMs = boundMs;
  }

  observe(run: Observed, report: Report): void {
    for (const { cluster, member } of run.nodes) {
      const names = this.#known.get(cluster);
      if (names === undefined) this.#known.set(cluster, new Set([member]));
      else names.add(member);
    }
    const before = this.#ghosts;
    this.#ghosts = new Map();
    const ghostsOf = onceForEachList((members, cluster) =>
      members.filter((member) => this.#isGhost(run, member, cluster)),
    );
    for (const node of run.nodes) {
      if (node.isUp) this.#checkGhosts(run, node, ghostsOf(node), before, report);
    }
  }

  #isGhost(run: Observed, { name, peer, status }: MemberView, cluster: string): boolean {
    const isKnown = this.#isKnown(name, cluster);
    if (!isLive(status) && (isKnown || this.#boundMs !== undefined)) return false;
    const owner = run.ownerOf(peer);
    return !isKnown || owner?.member !== name || owner.cluster !== cluster;
  }

  #isKnown(member: string, cluster: string): boolean {
    return this.#known.get(cluster)?.has(member) === true;
  }

  #checkGhosts(
    run: Observed,
    { cluster, name }: ObservedNode,
    ghosts: readonly MemberView[],
    before: ReadonlyMap<string, number>,
    report: Report,
  ): void {
    for (const member of ghosts) {
      const ghost = JSON.stringify([name, member.name, member.peer]);
      const sinceMs = before.get(ghost) ?? run.elapsedMs;
      this.#ghosts.set(ghost, sinceMs);
      if (this.#boundMs !== undefined) {
        const quietMs = run.elapsedMs - Math.max(sinceMs, run.quietSinceMs ?? Infinity);
        if (quietMs < this.#boundMs) continue;
      }
      const text = this.#isKnown(member.name, cluster)
        ? `is listed as ${member.status}, but this instance never ran`
        : `never ran in ${cluster}`;
      report(name, `${member.name} ${text}`);
    }
  }
}
