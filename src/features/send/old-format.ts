/**
 * Translates payloads for members running 0.8, which lacks the context and some kinds:
 *
 * | payload           | in 0.8                                                                |
 * | ----------------- | --------------------------------------------------------------------- |
 * | a cancel          | a *note*: `busy` with id 0, the cause as name, and the id as a varint |
 * | `isForDrain`      | the note `drain`, before the request                                  |
 * | three reply kinds | another kind with a fixed value; see `OLD_REPLIES`                    |
 *
 * A member gets that format until it has sent `REPLY_NAME` or a context.
 */
import { ByteReader, ByteWriter, equalBytes, type NodeId } from '../../core/index.ts';
import { encodeError } from '../kit/handlers.ts';
import { NO_VALUE } from '../kit/payload.ts';
import { isCancel, NO_REPLY_ID, PLAIN_CALL, REPLY_NAME, type DirectPayload } from './messages.ts';

export class OldFormat {
  readonly #upgraded = new Set<NodeId>();
  /** Senders of the note `drain`, until the request that follows it. */
  readonly #draining = new Set<NodeId>();

  /** Returns the payloads that stand for this one. Undefined if the member reads it as it is. */
  write(to: NodeId, payload: DirectPayload): DirectPayload[] | undefined {
    // Streams only exist between upgraded members.
    if (this.#upgraded.has(to) || payload.position !== undefined) return undefined;
    const { context, kind } = payload;
    if (isCancel(kind)) return [noteOf(kind, payload)];
    if (context !== undefined) {
      const request = { ...payload, context: undefined };
      return context.isForDrain ? [noteOf('drain', payload), request] : [request];
    }
    const old = OLD_REPLIES.find((each) => each.kind === kind);
    return old && [{ ...payload, kind: old.oldKind, bytes: old.bytes }];
  }

  /** Takes both formats. Returns undefined for a payload that means nothing by itself. */
  read(from: NodeId, payload: DirectPayload): DirectPayload | undefined {
    const { context, id, kind, name } = payload;
    if (kind !== 'request') {
      if (name === REPLY_NAME) this.#upgraded.add(from);
      else if (id === NO_REPLY_ID && name === 'drain') this.#draining.add(from);
      return fromOldAnswer(payload);
    }
    if (context !== undefined) this.#upgraded.add(from);
    const isForDrain = this.#draining.size > 0 && this.#draining.delete(from);
    if (!isForDrain || context !== undefined) return payload;
    return { ...payload, context: { ...PLAIN_CALL, isForDrain } };
  }

  forget(nodeId: NodeId): void {
    this.#upgraded.delete(nodeId);
    this.#draining.delete(nodeId);
  }
}

/** Translates a reply or a cancel. Returns undefined for any other note. */
export function fromOldAnswer(payload: DirectPayload): DirectPayload | undefined {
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

function noteOf(name: string, { deadlineMs, id }: DirectPayload): DirectPayload {
  const writer = new ByteWriter();
  writer.varint(id);
  return { id: NO_REPLY_ID, kind: 'busy', name, bytes: writer.copy(), deadlineMs };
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
