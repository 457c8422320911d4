/**
 * Sends updates of tags in two ways. The map keeps the last update of each slot without a time
 * limit, but loses one of two concurrent writes. A topic delivers all, but forgets old updates.
 * An update that fails in one way is repeated in that way until it succeeds.
 */
import { randomInt } from 'node:crypto';
import { z } from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import { ReportLimit, HearsayError, notRunningError, UsageError } from '../../core/index.ts';
import type { Role } from '../../membership/trust/certificate.ts';
import { permits } from '../../membership/trust/rights.ts';
import { isGuest } from '../../membership/members/guest.ts';
import { ALL_TAGS, slotOf } from './tag-table.ts';

export const tagUpdate = z.object({
  id: z.number(),
  /** Hash of a tag, or a slot. */
  hash: z.int().min(0),
  expireMs: z.number().min(0),
  /** Id of the update that this update replaces in the map. */
  previous: z.number().optional(),
});
export type TagUpdate = z.infer<typeof tagUpdate>;

/** Updates by slot. */
type Unsent = Map<number, TagUpdate>;

export class UpdateSender {
  readonly #logger: Pick<Logger, 'warn'>;
  readonly #unwritten: Unsent = new Map();
  readonly #unpublished: Unsent = new Map();
  /** Codes of the errors that were logged since the last time without unsent updates. */
  readonly #reported = new ReportLimit();
  #cluster: Cluster | undefined;
  #hasStopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(logger: Pick<Logger, 'warn'>) {
    this.#logger = logger;
  }

  /** Call after each join. */
  use(cluster: Cluster): void {
    this.#cluster = cluster;
    void this.#repeat();
  }

  /** Call when the node has stopped. */
  stop(): void {
    this.#cluster = undefined;
    this.#hasStopped = true;
  }

  /** Waits briefly for the other members. Never rejects. */
  async send(updates: readonly TagUpdate[]): Promise<void> {
    const cluster = this.#cluster;
    if (cluster === undefined) {
      for (const unsent of [this.#unwritten, this.#unpublished]) keep(unsent, updates);
      if (this.#hasStopped) this.#warn(notRunningError('revalidateTag'));
      return;
    }
    const others = cluster.members.size - (isGuest(cluster.self) ? 0 : 1);
    const replicas = updates.length > CONFIRMED_TAGS_MAX ? 0 : others;
    const writes: Promise<unknown>[] = [];
    const linked = updates.map((update) => {
      const next = withPrevious(cluster, update);
      writes.push(this.#write(cluster, next, replicas));
      return next;
    });
    await Promise.all([...writes, this.#publish(cluster, linked)]);
  }

  /** Returns false if the map has refused the update. */
  async #write(cluster: Cluster, update: TagUpdate, replicas = 0): Promise<boolean> {
    try {
      await cluster.map.set(keyOf(update.hash), update, { replicas, timeoutMs: CONFIRM_MS });
    } catch (error) {
      if (error instanceof HearsayError && error.code === 'WRITE_TIMEOUT') return true;
      this.#handleFailure(this.#unwritten, [update], error);
      return false;
    }
    return true;
  }

  async #publish(cluster: Cluster, updates: TagUpdate[]): Promise<void> {
    const topic = cluster.topic<readonly TagUpdate[]>(TOPIC);
    while (updates.length > 0) {
      const batch = updates.splice(0, BATCH_MAX);
      await topic
        .publish(batch)
        .catch((error) => this.#handleFailure(this.#unpublished, batch, error));
    }
  }

  #handleFailure(unsent: Unsent, updates: readonly TagUpdate[], error: unknown): void {
    keep(unsent, updates);
    this.#timer ??= setTimeout(() => void this.#repeat(), REPEAT_MS).unref();
    this.#warn(error);
  }

  #warn(error: unknown): void {
    const code = error instanceof HearsayError ? error.code : 'FAILED';
    if (!this.#reported.isFirst(code)) return;
    this.#logger.warn(
      `hearsay/next: a tag update is queued until it can be sent: ${String(error)}`,
    );
  }

  async #repeat(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const cluster = this.#cluster;
    if (cluster === undefined) return;
    const unpublished = [...this.#unpublished.values()];
    this.#unpublished.clear();
    await this.#publish(cluster, unpublished);
    for (const [slot, update] of this.#unwritten) {
      this.#unwritten.delete(slot);
      // The others would fail for the same reason.
      if (!(await this.#write(cluster, withPrevious(cluster, update)))) return;
    }
    if (this.#unpublished.size === 0) this.#reported.clear();
  }
}

export function newUpdate(hash: number, expireMs: number): TagUpdate {
  return { id: randomInt(2 ** 47), hash, expireMs };
}

/** @throws UsageError NOT_PERMITTED if a node with this role cannot send each update */
export function checkRole(role: Role): void {
  const slots = Array.from({ length: ALL_TAGS + 1 }, (_, slot) => slot);
  if (permits(role, 'publish', TOPIC) && slots.every((slot) => permits(role, 'write', keyOf(slot))))
    return;
  const advice = `give it a role that may publish ${TOPIC} and write ${PREFIX}*`;
  throw new UsageError(
    'NOT_PERMITTED',
    `createCacheHandler: this node may not send tag updates: ${advice}`,
  );
}

/** Two updates of one slot become an update of all its tags, which bounds the memory. */
function keep(unsent: Unsent, updates: readonly TagUpdate[]): void {
  for (const update of updates) {
    const slot = slotOf(update.hash);
    unsent.set(slot, unsent.has(slot) ? newUpdate(slot, 0) : update);
  }
}

function withPrevious(cluster: Cluster, update: TagUpdate): TagUpdate {
  // An id that nobody has seen expires the whole slot, which covers any update that is missed.
  if (!cluster.map.isOpen) return { ...update, previous: newUpdate(update.hash, 0).id };
  const previous = tagUpdate.safeParse(cluster.map.get(keyOf(update.hash))).data?.id;
  return { ...update, previous };
}

function keyOf(hash: number): string {
  return `${PREFIX}${slotOf(hash)}`;
}

export const TOPIC = 'hearsay/next';
export const PREFIX = `${TOPIC}/`;
/** Updates in one event, 100 bytes each. */
const BATCH_MAX = 500;
/** Enough for two retries of a lost packet. A crashed member delays updates by this time. */
const CONFIRM_MS = 250;
/** Each confirmation takes two packets for each member. */
const CONFIRMED_TAGS_MAX = 16;
/** Other processes serve outdated pages until then, and an attempt that fails costs little. */
const REPEAT_MS = 1000;
