/** The steps of `leave()`, and a pause between them for the last hooks of a framework. */
import type { LockNode } from '../features/locks/api/lock-node.ts';
import type { LocksApi } from '../features/locks/api/locks.ts';
import type { Offers } from '../features/services/api/offers.ts';
import type { StateHandle } from '../features/state/api/key-value-view.ts';
import { LEAVE_TIMEOUT_MS } from '../membership/contract/config.ts';
import { beforeLeave } from './before-leave.ts';
import type { Closed } from './events/events.ts';
import type { Instances } from './instances.ts';

export interface DepartureParts {
  readonly node: Instances;
  readonly locks: LocksApi;
  readonly lockNode: LockNode;
  readonly offers: Offers;
  readonly state: StateHandle;
  readonly timeoutMs: number | undefined;
}

export class Departure {
  readonly #cluster: object;
  readonly #parts: DepartureParts;
  readonly #timeoutMs: number;

  constructor(cluster: object, parts: DepartureParts) {
    byCluster.set(cluster, this);
    this.#cluster = cluster;
    this.#parts = parts;
    this.#timeoutMs = parts.timeoutMs ?? LEAVE_TIMEOUT_MS;
  }

  /**
   * @param stay is called when the node no longer needs its referee or its seeds function. The node
   * stays a member until the result resolves.
   */
  leave(stay?: () => Promise<void>): Promise<Closed> {
    const { locks, node, offers, state } = this.#parts;
    const write = state.later({ whileLeaving: true });
    offers.handleLeave((key) => write((feature, env) => void feature.delete(env, key)));
    const closed = locks.leave(this.#timeoutMs, async () => {
      if (stay !== undefined) await this.#withdraw().then(stay);
      for (const callback of beforeLeave(this.#cluster)) callback();
      return node.leave();
    });
    return node.wrapPromise(closed);
  }

  /** Gives up the locks, the lead, and the entry in the list of processes. */
  async #withdraw(): Promise<void> {
    const { lockNode, node } = this.#parts;
    const { last: instance, platform } = node;
    if (instance === undefined || node.phase !== 'running') return;
    const handOver = lockNode.handle.command('leave', (locks, env) => locks.startHandOver(env));
    const endMs = platform.now() + this.#timeoutMs;
    while (!handOver.isDone() && instance.phase === 'running' && platform.now() < endMs) {
      if (handOver.needsNoMember !== true && instance.liveAddresses().length === 0) break;
      await new Promise<void>((resolve) => void platform.after(CHECK_MS, resolve));
    }
    lockNode.handle.feature!.keeper?.stop();
    const { beforeClosed } = instance;
    instance.beforeClosed = undefined;
    await beforeClosed?.();
  }
}

/** Undefined for a fake of `Cluster`. */
export function departureOf(cluster: object): Departure | undefined {
  return byCluster.get(cluster);
}

const byCluster = new WeakMap<object, Departure>();
/** About as long as a write of the referee takes. */
const CHECK_MS = 10;
