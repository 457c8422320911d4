/**
 * The steps of `leave()`, and a pause between them for the last hooks of a framework.
 *
 * | step                                     | `phase`   | new calls | limit              |
 * | ---------------------------------------- | --------- | --------- | ------------------ |
 * | singletons, jobs and lock functions stop | `running` | accepted  | `leaveTimeoutMs`   |
 * | drain: running handlers finish           | `leaving` | refused   | `leaveTimeoutMs` … |
 * | hand-over of data and lock leadership    | `leaving` | refused   | … for both steps   |
 * | broadcast                                | `leaving` | refused   | 2 s                |
 *
 * The cluster works until the drain is over.
 */
import type { LockNode } from '../features/locks/api/lock-node.ts';
import type { LocksApi } from '../features/locks/api/locks.ts';
import type { RunOnceApi } from '../features/run-once/api.ts';
import type { ReceiveApi } from '../features/send/api/receive.ts';
import type { Offers } from '../features/services/api/offers.ts';
import type { Services } from '../features/services/api/services.ts';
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
  readonly receive: ReceiveApi;
  readonly runOnce: RunOnceApi;
  readonly services: Services;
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
    const { locks, node, offers, receive, services, state } = this.#parts;
    if (node.last?.isDraining === true && stay === undefined) return node.wrapPromise(node.leave());
    const write = state.later({ whileLeaving: true });
    offers.handleLeave((key) => write((feature, env) => void feature.delete(env, key)));
    services.handleLeave();
    receive.handleLeave();
    const hasHandlers = (): boolean => receive.isBusy;
    const closed = locks.leave(this.#timeoutMs, hasHandlers, async () => {
      if (stay !== undefined) await this.#pause(stay);
      return node.leave(() => this.#prepareHandOver());
    });
    return node.wrapPromise(closed);
  }

  /** Returns undefined if nothing is running, so that the hand-over starts in the same turn. */
  #prepareHandOver(): Promise<void> | undefined {
    const { locks, node, receive, runOnce } = this.#parts;
    const flush = (): undefined => {
      receive.refuseWaiting();
      for (const callback of beforeLeave(this.#cluster)) callback();
    };
    const endMs = node.platform.now() + this.#timeoutMs;
    const finished = receive.isBusy ? this.#drain(endMs) : locks.close(endMs);
    if (finished === undefined) return flush();
    runOnce.withdraw();
    return finished.then(flush);
  }

  /** Waits for the handlers, and then for the functions of locks that were granted meanwhile. */
  async #drain(endMs: number): Promise<void> {
    const { locks, receive } = this.#parts;
    await receive.drain(this.#timeoutMs);
    await locks.close(endMs);
  }

  /**
   * Handlers finish first, because the hooks take away their locks and maybe their database. If the
   * hooks take long, the node accepts calls again, because it still owns its keys.
   */
  async #pause(stay: () => Promise<void>): Promise<void> {
    const { locks, node, receive } = this.#parts;
    const endMs = node.platform.now() + this.#timeoutMs;
    const usesLocks = node.calls.locks.granted > 0;
    await (receive.isBusy || usesLocks ? this.#drain(endMs) : locks.close(endMs));
    await this.#withdraw(Math.max(endMs, node.platform.now() + QUICK_MS));
    const cancel = node.platform.after(QUICK_MS, () => receive.reopen());
    await stay().finally(cancel);
  }

  /** Gives up the locks, the lead, and the entry in the list of processes. */
  async #withdraw(endMs: number): Promise<void> {
    const { lockNode, node } = this.#parts;
    const { last: instance, platform } = node;
    if (instance === undefined || node.phase !== 'running') return;
    const handOver = lockNode.handle.command('leave', (locks, env) => locks.startHandOver(env));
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
/** Most hooks and most hand-overs of locks take less. */
const QUICK_MS = 1000;
/** About as long as a write of the referee takes. */
const CHECK_MS = 10;
