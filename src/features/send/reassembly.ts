/** Joins fragments to whole payloads. The fragments of one sender arrive in order. */
import { coverageMark, type NodeId } from '../../core/index.ts';
import type { DirectPayload, Fragment } from './messages.ts';

export class Reassembly {
  /** Size of the incomplete payloads. */
  bytes = 0;
  readonly #incomplete = new Map<NodeId, { readonly payload: DirectPayload; filled: number }>();

  /** Returns the payload with its last fragment, and `full` with the first if there is no room. */
  add(sender: NodeId, fragment: Fragment, now: number): DirectPayload | 'full' | undefined {
    const { id, kind, name, context, position, remainingMs, length, offset, bytes } = fragment;
    if (offset === 0 || remainingMs === 0) this.#delete(sender);
    if (remainingMs === 0) return undefined;
    if (offset === 0) {
      const deadlineMs = now + remainingMs;
      if (bytes.length === length) return { id, kind, name, context, position, deadlineMs, bytes };
      if (this.bytes + length > INCOMPLETE_BYTES_MAX) return 'full';
      const payload = {
        id,
        kind,
        name,
        context,
        position,
        deadlineMs,
        bytes: new Uint8Array(length),
      };
      this.#incomplete.set(sender, { payload, filled: 0 });
      this.bytes += length;
    }
    const known = this.#incomplete.get(sender);
    if (known?.filled !== offset) return undefined;
    const { payload } = known;
    if (payload.id !== id || payload.bytes.length !== length) return undefined;
    payload.bytes.set(bytes, offset);
    known.filled += bytes.length;
    if (known.filled < length) return undefined;
    this.#delete(sender);
    return payload;
  }

  has(sender: NodeId): boolean {
    return this.#incomplete.has(sender);
  }

  removeExpired(now: number): void {
    for (const [sender, { payload }] of this.#incomplete) {
      if (payload.deadlineMs > now) continue;
      coverageMark('payload-incomplete');
      this.#delete(sender);
    }
  }

  #delete(sender: NodeId): void {
    this.bytes -= this.#incomplete.get(sender)?.payload.bytes.length ?? 0;
    this.#incomplete.delete(sender);
  }
}

/** About 64 members can send the largest payload at the same time. */
export const INCOMPLETE_BYTES_MAX = 64 * 2 ** 20;
