import type { Peer } from '../../core/index.ts';
import { healthyFor, isMember, onceForEachList } from './checker.ts';
import type { Checker, Observed, ObservedNode, Report } from './checker.ts';

/**
 * Accuracy (Chandra and Toueg 1996): no healthy node lists a healthy member as dead.
 *
 * Both must have been fault-free for `graceMs`. A member that joined less than `graceMs` ago may
 * still be listed as dead from a previous run, and may have inherited incorrect tombstones from its
 * seed.
 */
export class Accuracy implements Checker {
  readonly name = 'accuracy';
  readonly #graceMs: number;
  /** First time at which each instance was a member. */
  readonly #acceptedMs = new Map<Peer, number>();
  /** Dead members in the first list of each instance. */
  readonly #inherited = new Map<Peer, ReadonlySet<Peer>>();

  constructor(options: { readonly graceMs: number }) {
    this.#graceMs = options.graceMs;
  }

  observe(run: Observed, report: Report): void {
    const deadMembersOf = onceForEachList((list) => list.filter(({ status }) => status === 'dead'));
    for (const node of run.nodes) {
      if (node.isUp && !this.#acceptedMs.has(node.self) && isMember(node)) {
        this.#acceptedMs.set(node.self, run.elapsedMs);
        this.#inherited.set(node.self, new Set(deadMembersOf(node).map(({ peer }) => peer)));
      }
    }
    const healthy = healthyFor(run, this.#graceMs);
    const members = new Map(healthy.map((node) => [node.member, node]));
    // If two nodes claim one name, the dead entry may be that of the other node.
    for (const node of run.nodes) {
      if (node.isUp && members.get(node.member) !== node) members.delete(node.member);
    }
    for (const node of healthy) {
      for (const { name, peer } of deadMembersOf(node)) {
        const member = members.get(name);
        if (member?.cluster !== node.cluster) continue;
        if (member.self !== peer && !this.#isLongAccepted(run, member)) continue;
        if (this.#inherited.get(node.self)?.has(peer) && !this.#isLongAccepted(run, node)) continue;
        report(node.name, `${name} is listed as dead, but it is healthy`);
      }
    }
  }

  /** True if the instance became a member at least `graceMs` ago. */
  #isLongAccepted({ elapsedMs }: Observed, { self }: ObservedNode): boolean {
    return elapsedMs - (this.#acceptedMs.get(self) ?? elapsedMs) >= this.#graceMs;
  }
}
