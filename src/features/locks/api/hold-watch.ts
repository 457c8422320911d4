import { RateLimit } from '../../../core/limits/rate-limit.ts';
import { LEASE_MS } from '../contract/limits.ts';
import type { LockNode } from './lock-node.ts';
import type { QueuedCall } from './lock-queue.ts';

/** A holder with a long lease expects long work. */
const LEASES_MAX = 5;
const WANTED_MS_MIN = 30_000;
const WARNINGS_PER_SECOND_MAX = 10;
const HUNG = 'look for hung work, or set a limit with `holdMsMax`';

interface Hold {
  readonly call: QueuedCall;
  /** Time at which it first kept another call out. */
  wantedMs?: number;
  isOverdue?: true;
}

/** Warns once of a function that has long kept other calls out of its lock. */
export class HoldWatch {
  readonly #node: LockNode;
  /** By the id of the call, and by each of its names. */
  readonly #holds = new Map<number | string, Hold>();
  readonly #warnings = new RateLimit(WARNINGS_PER_SECOND_MAX);

  constructor(node: LockNode) {
    this.#node = node;
    node.handle.events.on('lock-contested', ({ id }) => this.handleWanted(id));
  }

  /** Returns the function that ends the watch. */
  watch(call: QueuedCall): () => void {
    const hold: Hold = { call };
    const keys = [call.request.id, ...call.request.names];
    for (const key of keys) this.#holds.set(key, hold);
    return () => {
      for (const key of keys) if (this.#holds.get(key) === hold) this.#holds.delete(key);
      if (hold.isOverdue) this.#node.handle.node.calls.leases.overdue--;
    };
  }

  handleWanted(idOrName: number | string): void {
    const hold = this.#holds.get(idOrName);
    if (hold === undefined || hold.isOverdue) return;
    const { node } = this.#node.handle;
    const { kind, label, request } = hold.call;
    const now = this.#node.platform.now();
    const forMs = now - (hold.wantedMs ??= now);
    if (forMs < Math.max(WANTED_MS_MIN, LEASES_MAX * (request.leaseMs ?? LEASE_MS))) return;
    hold.isOverdue = true;
    node.calls.leases.overdue++;
    if (!this.#warnings.allow(now)) return;
    const seconds = Math.floor(forMs / 1000);
    node.warn(
      `this process has held the lock ${label} for over ${seconds} s while others were waiting: ` +
        (kind === 'handle' ? 'look for a missing release()' : HUNG),
    );
  }
}
