/** The handler's end of a streamed result. It asks for items as fast as the caller reads them. */
import { isObject } from '../../../core/arguments.ts';
import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import { encodePayload } from '../../kit/payload.ts';
import { PAYLOAD_LIMIT } from '../messages.ts';

export class OutStream {
  readonly #platform: NodeHandle['platform'];
  readonly #send: (item: Uint8Array) => boolean;
  #abortReason: Error | undefined;
  #resume: (() => void) | undefined;

  /** @param send returns false if the next item must wait for `handleCredit` */
  constructor(platform: NodeHandle['platform'], send: (item: Uint8Array) => boolean) {
    this.#platform = platform;
    this.#send = send;
  }

  get isWaitingForReader(): boolean {
    return this.#resume !== undefined;
  }

  /** Sends the items of a handler's result. Resolves to the result if it isn't a stream. */
  async pipe(returned: unknown): Promise<unknown> {
    const result = await returned;
    if (!isStream(result)) return result;
    for await (const item of result) {
      if (this.#abortReason !== undefined) break;
      const hasRoom = this.#send(encodePayload('item', item, PAYLOAD_LIMIT));
      // A generator and a reader in one process would otherwise never leave the microtask queue.
      const pause = hasRoom ? this.#platform.yieldIfBusy?.() : this.#untilCredit();
      if (pause !== undefined) await pause;
      if (this.#abortReason !== undefined) break;
    }
    // A generator may return when its signal aborts. That must not look like a complete stream.
    if (this.#abortReason !== undefined) throw this.#abortReason;
    return undefined;
  }

  handleCredit(): void {
    this.#resume?.();
    this.#resume = undefined;
  }

  abort(reason: Error): void {
    this.#abortReason = reason;
    this.handleCredit();
  }

  async #untilCredit(): Promise<void> {
    await new Promise<void>((resolve) => (this.#resume = resolve));
    await this.#platform.yieldIfBusy?.();
  }
}

/** True for async iterables and generators. An array is a plain result. */
export function isStream(value: unknown): value is AsyncIterable<unknown> {
  if (!isObject(value)) return false;
  return Symbol.asyncIterator in value || (Symbol.iterator in value && 'next' in value);
}
