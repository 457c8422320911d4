/** Handlers for queries and messages, and their errors on the way to the sender. */
import { checkFunction } from '../../core/arguments.ts';
import { ByteReader, ByteWriter, UsageError } from '../../core/index.ts';
import { readThrown } from '../../core/logger.ts';
import { toValue } from './content.ts';
import { decodePayload, encodeValue, NO_VALUE } from './payload.ts';
import {
  onlySignalOf,
  untilAborted,
  type SubscribeOptions,
} from '../../membership/api/subscription.ts';

/** Handlers of the program, one for each name. */
export class Handlers<H> extends Map<string, H> {
  /**
   * Returns a function that removes the handler.
   *
   * @throws UsageError HANDLER_TAKEN or BAD_OPTION
   */
  add(what: string, name: string, handler: H, options?: SubscribeOptions): () => void {
    const signal = onlySignalOf(what, options);
    checkFunction(`${what}: handler of "${name}"`, handler);
    if (this.has(name)) throw handlerTakenError(what, name);
    this.set(name, handler);
    return untilAborted(signal, () => {
      if (this.get(name) === handler) this.delete(name);
    });
  }
}

export function handlerTakenError(what: string, name: string): UsageError {
  const text = `${what}: "${name}" already has a handler: remove it first`;
  return new UsageError('HANDLER_TAKEN', text);
}

/** What the sender learns of an error in a handler. */
export interface HandlerError {
  readonly text: string;
  /** The `code` of the error, if it is a number or a short text. */
  readonly code?: string | number;
}

/** Shortens the message so that it fits into an answer. */
export function encodeError(error: unknown): Uint8Array {
  return readThrown(error, encodeReadable);
}

function encodeReadable(error: unknown): Uint8Array {
  const { cause, code: own, message } = Object(error) as Record<string, unknown>;
  // A handler that lets a nested call's failure through passes on the code of the first error.
  const code = own === 'HANDLER_FAILED' ? (Object(cause).code ?? own) : own;
  const text = String(message ?? error);
  const writer = new ByteWriter();
  writer.text(text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text);
  const encoded = isCode(code) ? encodeValue(toValue('code', code)) : NO_VALUE;
  if (encoded.length <= CODE_BYTES_MAX) writer.bytes(encoded);
  return writer.copy();
}

export function decodeError(bytes: Uint8Array): HandlerError {
  const reader = new ByteReader(bytes);
  const text = reader.text(ERROR_BYTES_MAX);
  const code = reader.left > CODE_BYTES_MAX ? undefined : decodePayload(reader.bytes(reader.left));
  return isCode(code) ? { text, code } : { text };
}

function isCode(code: unknown): code is string | number {
  return typeof code === 'string' || Number.isFinite(code);
}

/** UTF-16 units. Each takes at most three bytes, and the text of a refusal has 1,024. */
const TEXT_MAX = 300;
const CODE_BYTES_MAX = 100;
const ERROR_BYTES_MAX = 1024;
