/**
 * The processes whose entry in discovery, such as a Postgres row, has expired.
 *
 * An outage of the source expires every entry. So an absence counts only after this node's own
 * renewals and reads have succeeded for a whole entry lifetime.
 */
import { BoundedMap, type NodeId } from '../../core/index.ts';
import type { ListedProcess } from './report.ts';

export class ExpiredEntries {
  /** Only processes that have had an entry, because a member may also join through seeds. */
  readonly #isExpired = new BoundedMap<NodeId, boolean>(PROCESSES_MAX);
  #readMs = -Infinity;
  #healthySinceMs = Infinity;

  has(nodeId: NodeId): boolean {
    return this.#isExpired.get(nodeId) === true;
  }

  handleRead(now: number, processes: readonly ListedProcess[]): void {
    // A successful read includes this node's own entry.
    const expiryMs = processes[0]?.expiryMs;
    if (expiryMs === undefined) return;
    if (now - this.#readMs > READ_GAP_MS_MAX) this.#healthySinceMs = now;
    this.#readMs = now;
    if (now - this.#healthySinceMs >= expiryMs)
      for (const nodeId of this.#isExpired.keys()) this.#isExpired.set(nodeId, true);
    for (const { nodeId } of processes)
      if (nodeId !== undefined) this.#isExpired.setNewest(nodeId, false);
  }
}

/** Reads are 2 s apart. A longer gap means that one has failed, or that this node was paused. */
const READ_GAP_MS_MAX = 3500;
/** Far more than share a cache. A process that is dropped doesn't count as expired. */
const PROCESSES_MAX = 512;
