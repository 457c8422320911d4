import type { MemberView } from '../../core/index.ts';
import type {
  GivenCommand,
  ObservedHost,
  ObservedRun,
} from '../../sim/scenario/scenario-design.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { RedisClusterProtocol } from '../../systems/redis-cluster/protocol.ts';
import type { ChangeSpread } from './change-spread.ts';
import type { ChangeKind, SpreadTracker } from './spread-tracker.ts';

const KIND_OF_COMMAND: Readonly<Record<string, ChangeKind>> = {
  update: 'tags',
  zone: 'tags',
  'take-slots': 'slots',
};

/**
 * Follows what a member announces of itself with a higher counter: tags with an incarnation, and
 * Redis slots with an epoch. A failover counts from the fault of the master.
 */
export class ClaimSpread {
  readonly #run: ObservedRun;
  readonly #tracker: SpreadTracker;
  /** Claims that a node has not seen yet, by its index. */
  readonly #unseen = new Map<number, Map<ChangeSpread, MemberView>>();
  /** The failover that each replica of an ended master could complete. */
  readonly #awaited = new Map<ObservedHost, ChangeSpread>();
  #lastFaultMs: number | undefined;
  /** Replicas that replaced their master. Undefined if none had a reason. */
  failovers: number | undefined;

  constructor(run: ObservedRun, { design, faults }: Scenario, tracker: SpreadTracker) {
    this.#run = run;
    this.#tracker = tracker;
    if (design !== 'redis-cluster') return;
    for (const fault of faults) run.at(fault.atMs, () => this.#handleFault(fault));
    run.on((host, event) => {
      if ((event as { readonly type: string }).type === 'promoted') this.#handlePromotion(host);
    });
  }

  handleCommand(host: ObservedHost, { command }: GivenCommand): void {
    const kind = KIND_OF_COMMAND[command];
    if (kind !== undefined) this.#announce(host, this.#tracker.follow(kind, host.index));
  }

  /** Reads the node's list after it has handled the message, because no event reports an epoch. */
  handleReceipt(node: number): void {
    if (this.#unseen.has(node)) this.#run.at(this.#run.elapsedMs, () => this.#check(node));
  }

  #handleFault(fault: ScenarioFault): void {
    if (['command', 'heal', 'resume', 'feed', 'restart'].includes(fault.type)) return;
    this.#lastFaultMs = fault.atMs;
    if (fault.type !== 'crash' && fault.type !== 'power-off') return;
    const { hosts } = this.#run;
    const replicas = hosts.filter(
      (host) =>
        host.isUp && (host.protocol as RedisClusterProtocol).ownHeader.master === fault.node,
    );
    if (replicas.length === 0) return;
    this.failovers ??= 0;
    const spread = this.#tracker.follow(
      'failover',
      hosts.findIndex(({ name }) => name === fault.node),
    );
    for (const replica of replicas) this.#awaited.set(replica, spread);
  }

  #handlePromotion(host: ObservedHost): void {
    this.failovers = (this.failovers ?? 0) + 1;
    const spread =
      this.#awaited.get(host) ??
      this.#tracker.follow('failover', host.index, undefined, this.#lastFaultMs);
    for (const [replica, awaited] of this.#awaited)
      if (awaited === spread) this.#awaited.delete(replica);
    this.#announce(host, spread);
  }

  #announce(host: ObservedHost, spread: ChangeSpread): void {
    const claim = { ...[...host.protocol.members()].find(({ peer }) => peer === host.self)! };
    for (const { index } of this.#run.hosts) {
      this.#unseen.set(index, (this.#unseen.get(index) ?? new Map()).set(spread, claim));
      this.#check(index);
    }
  }

  #check(node: number): void {
    const host = this.#run.hosts[node]!;
    const unseen = this.#unseen.get(node);
    if (unseen === undefined) return;
    if (!host.isUp) {
      this.#unseen.delete(node);
      return;
    }
    const counters = new Map(
      Array.from(host.protocol.members(), ({ peer, counter }) => [peer, counter]),
    );
    for (const [spread, { peer, counter }] of unseen) {
      if ((counters.get(peer) ?? -1) < counter) continue;
      spread.setInformed(node, true, this.#run.elapsedMs);
      unseen.delete(spread);
    }
    if (unseen.size === 0) this.#unseen.delete(node);
  }
}
