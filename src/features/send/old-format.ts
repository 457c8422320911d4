/**
 * Reads the payloads that 0.9 sends to a member until it gets `REPLY_NAME` or a context from it:
 *
 * | payload           | on the wire                                                           |
 * | ----------------- | --------------------------------------------------------------------- |
 * | a cancel          | a *note*: `busy` with id 0, the cause as name, and the id as a varint |
 * | `isForDrain`      | the note `drain`, before the request                                  |
 * | three reply kinds | another kind with a fixed value; see `OLD_REPLIES`                    |
 */
import { ByteReader, equalBytes, type NodeId } from '../../core/index.ts';
import { encodeError } from '../kit/handlers.ts';
import { NO_VALUE } from '../kit/payload.ts';
import { isCancel, NO_REPLY_ID, PLAIN_CALL, type DirectPayload } from './messages.ts';

export class OldFormat {
  /** Senders of the note `drain`, until the request that follows it. */
  readonly #draining = new Set<NodeId>();

  /** Takes both formats. Returns undefined for a payload that means nothing by itself. */
  read(from: NodeId, payload: DirectPayload): DirectPayload | undefined {
    const { context, id, kind, name } = payload;
    if (kind !== 'request') {
      if (id === NO_REPLY_ID && name === 'drain') this.#draining.add(from);
      return fromOldAnswer(payload);
    }
    const isForDrain = this.#draining.size > 0 && this.#draining.delete(from);
    if (!isForDrain || context !== undefined) return payload;
    return { ...payload, context: { ...PLAIN_CALL, isForDrain } };
  }

  forget(nodeId: NodeId): void {
    this.#draining.delete(nodeId);
  }
}

/** Translates a reply or a cancel. Returns undefined for any other note. */
function fromOldAnswer(payload: DirectPayload): DirectPayload | undefined {
  const { bytes, id, kind, name } = payload;
  if (id === NO_REPLY_ID) {
    if (!isCancel(name)) return undefined;
    const request = new ByteReader(bytes).varint();
    return { ...payload, id: request, kind: name, name: '', bytes: NO_VALUE };
  }
  if (bytes.length === 0 || kind === 'answered' || kind === 'item') return payload;
  const old = OLD_REPLIES.find((each) => each.oldKind === kind && equalBytes(each.bytes, bytes));
  return old === undefined ? payload : { ...payload, kind: old.kind, bytes: NO_VALUE };
}

const OLD_REPLIES = [
  { kind: 'leaving', oldKind: 'busy', bytes: Uint8Array.of(1) },
  { kind: 'forbidden', oldKind: 'no-handler', bytes: Uint8Array.of(1) },
  {
    kind: 'dropped',
    oldKind: 'failed',
    bytes: encodeError({
      message:
        'its result was dropped, because too many were waiting ' +
        'or the caller seemed to have crashed',
      code: 'RESULT_DROPPED',
    }),
  },
] as const;
