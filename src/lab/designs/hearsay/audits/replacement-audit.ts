/**
 * Checks that an accepted replacement stays: if a node joins with the name of another one, and all
 * members that it meets list that one as dead, the dead one cannot take the name back. Another
 * running instance that no member lists as dead can.
 */
import type { HostEvent, MemberView, Peer } from '../../../../core/index.ts';
import type { HearsayEvent } from '../../../../cluster/protocol/features.ts';
import type { Checker, Observed, ObservedNode, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulationHost, HearsaySimulation } from '../hearsay-simulation.ts';
import { ViolationBuffer } from './violation-buffer.ts';

type DeadMembersOf = (node: ObservedNode) => Iterable<Pick<MemberView, 'name' | 'peer'>>;

export class ReplacementAudit implements Checker {
  readonly name = 'replacement';
  readonly #deadMembersOf: DeadMembersOf;
  readonly #violations = new ViolationBuffer();
  /** Names of running nodes, and the instances that list them as dead. */
  #deadAt = new Map<string, Set<Peer>>();
  /** The same one check earlier, because a member list may have been sent before the last one. */
  #deadAtBefore = new Map<string, Set<Peer>>();
  /** Running instances of each name that no node lists as dead. */
  #undoubted = new Map<string, Set<Peer>>();
  /** The last node that joined with each name, if it has replaced a dead one. */
  readonly #replacements = new Map<string, Peer>();

  constructor(deadMembersOf: DeadMembersOf) {
    this.#deadMembersOf = deadMembersOf;
  }

  handleEvent(
    { name: node, protocol, self }: HearsaySimulationHost,
    event: HearsayEvent | HostEvent,
  ): void {
    const { name } = protocol.info;
    if (event.type === 'joined') {
      const deadAt = this.#deadAt.get(name);
      const met = [...protocol.members()].filter(({ peer }) => peer !== self);
      const before = this.#deadAtBefore.get(name);
      const isAccepted = met.every(
        ({ peer, status }) => status !== 'alive' || (deadAt?.has(peer) && before?.has(peer)),
      );
      const hasRival = [...(this.#undoubted.get(name) ?? [])].some((peer) => peer !== self);
      const isChecked = deadAt !== undefined && met.length > 0 && isAccepted && !hasRival;
      if (isChecked) this.#replacements.set(name, self);
      else this.#replacements.delete(name);
    } else if (event.type === 'stopped' && event.reason === 'name-taken') {
      if (this.#replacements.get(name) !== self) return;
      this.#violations.add(
        { node },
        'it replaced a dead member, but that member later took the name back',
      );
    }
  }

  observe({ nodes }: Observed, report: Report): void {
    this.#violations.flush(report);
    this.#deadAtBefore = this.#deadAt;
    this.#deadAt = new Map();
    this.#undoubted = new Map();
    const dead = new Set<Peer>();
    const running = new Map(nodes.flatMap((node) => (node.isUp ? [[node.self, node]] : [])));
    for (const node of running.values()) {
      for (const { name, peer } of this.#deadMembersOf(node)) {
        if (!running.has(peer)) continue;
        dead.add(peer);
        this.#deadAt.set(name, (this.#deadAt.get(name) ?? new Set()).add(node.self));
      }
    }
    for (const { member, self } of running.values()) {
      if (dead.has(self)) continue;
      this.#undoubted.set(member, (this.#undoubted.get(member) ?? new Set()).add(self));
    }
  }
}

export function auditReplacements(simulation: HearsaySimulation): ReplacementAudit {
  // Tombstones are few, while reading the lists would cost N² after each change.
  const audit = new ReplacementAudit(({ name }) => simulation.host(name).protocol.deadMembers());
  simulation.on((host, event) => audit.handleEvent(host, event));
  return audit;
}
