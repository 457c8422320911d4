import type { ServerResponse } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { inTurn } from '../api/in-turn.ts';
import { SMALL_BYTES, type MemoryBudget } from '../api/memory-budget.ts';
import { joined, type Piece } from '../api/send-body.ts';
import type { EventLog, Reader } from './event-log.ts';
import { eventFrame, idLine, overflowOf, type Notice } from './event-source.ts';

export interface ReaderOptions {
  readonly log: EventLog;
  readonly lastId: string | undefined;
  readonly response: ServerResponse;
  readonly budget: MemoryBudget;
  readonly onClose: () => void;
}

/** One client's place in a log. It gets each event once, or learns that it has missed some. */
export class LogReader implements Reader {
  position: number | undefined;
  readonly #options: ReaderOptions;
  /** What comes before the event at `position`. */
  #opening: Iterable<Notice> | undefined;
  /** The large frame that is on its way. */
  #sending: Uint8Array | undefined;
  #woken: PromiseWithResolvers<void> | undefined;

  constructor(options: ReaderOptions) {
    const { lastId, log } = options;
    this.#options = options;
    this.position = lastId === undefined ? undefined : log.positionAfter(lastId);
    log.readers.add(this);
  }

  /**
   * Call it for a new client, before its response begins.
   *
   * @throws HearsayError TOO_MANY_REQUESTS
   */
  async start(): Promise<void> {
    if (this.#isOpen) await this.#restart(0);
  }

  /** Ends when the source does, or after `close`. */
  async *pieces(): AsyncGenerator<Piece, void> {
    const { budget, log, response } = this.#options;
    log.wasRead = true;
    while (this.#isOpen) {
      const { position } = this;
      if (this.#opening !== undefined) {
        yield* joined(this.#openingFrames(this.#opening));
        this.#opening = undefined;
        budget.release(response);
      } else if (position === undefined || position < log.first) {
        // It fails only if the client or the node has gone.
        await this.#restart(position ?? null).catch(() => this.close());
      } else if (position === log.next) {
        if (log.isEnded) return;
        await (this.#woken = Promise.withResolvers()).promise;
      } else if (typeof log.frameAt(position) === 'string') yield this.#takeSmallFrames();
      else {
        yield (this.#sending = log.frameAt(position) as Uint8Array);
        [this.#sending, this.position] = [undefined, position + 1];
        budget.release(response);
        yield this.#idLine;
      }
    }
  }

  wake(): void {
    this.#woken?.resolve();
  }

  /** This stream now keeps the frame alive, so it counts as its own. */
  handleDrop(frame: Uint8Array): void {
    const { budget, response } = this.#options;
    if (frame !== this.#sending) return;
    queueMicrotask(() => frame === this.#sending && budget.force(response, frame.length));
  }

  close(): void {
    if (this.#options.log.readers.delete(this)) this.#options.onClose();
    this.wake();
  }

  get #isOpen(): boolean {
    return this.#options.log.readers.has(this);
  }

  get #idLine(): string {
    return idLine(`${this.#options.log.id}.${this.position! - 1}`);
  }

  /** @param from the first event that the client lacks. 0 if it's new, and null if unknown. */
  async #restart(from: number | null): Promise<void> {
    const { budget, log, response } = this.#options;
    const { isPrivate, snapshot } = log.source;
    if (snapshot === undefined) {
      // Older events of a shared log are from before this client, or it may have had them.
      this.position = from || isPrivate === true ? log.first : log.next;
      this.#opening = from === 0 ? [] : [overflowOf(from && this.position - from)];
      return;
    }
    this.position = undefined;
    if (from !== 0) await snapshot.whole?.();
    await budget.reserve(response, await inTurn(() => snapshot.bytes()));
    await inTurn(() => nextTurn()); // The log then has every change that the snapshot has.
    this.position = log.next;
    this.#opening = snapshot.take(from && log.next - from);
  }

  /** A client that returns with an id from its middle starts again. */
  *#openingFrames(notices: Iterable<Notice>): Generator<string> {
    let frame = '';
    for (const notice of notices) {
      if (frame !== '') yield frame + idLine(`${this.#options.log.id}.-`);
      frame = eventFrame(notice);
    }
    yield frame + this.#idLine;
  }

  #takeSmallFrames(): string {
    let text = '';
    while (text.length < SMALL_BYTES) {
      const frame = this.#options.log.frameAt(this.position!);
      if (typeof frame !== 'string') break;
      this.position!++;
      text += frame + this.#idLine;
    }
    return text;
  }
}
